// The plugin lists that operators put into cni_config_dir: each is the network of a mode cni/NAME.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::network {

struct Lists {
    std::map<std::string, schema::JsonValue> sound;  // by name
    std::vector<std::string> problems;               // files that cannot be used, and why
};

// Files that end in .conflist, .conf or .json. Of two with one name the first counts. A folder that
// is not there holds none.
[[nodiscard]] Lists read_lists(const std::string& folder);

}  // namespace drover::network
