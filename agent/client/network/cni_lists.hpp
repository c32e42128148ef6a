// Reads the CNI configuration files in cni_config_dir. Each file defines a network mode cni/NAME.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::network {

struct Lists {
    std::map<std::string, schema::JsonValue> sound;  // the valid lists, by network name
    std::vector<std::string> problems;               // one error per invalid file
};

// Reads the files that end in .conflist, .conf or .json. If two files define the same network name,
// the first wins. A missing directory yields no lists.
[[nodiscard]] Lists read_lists(const std::string& folder);

}  // namespace drover::network
