// Files that describe a node pool, a namespace or a quota, in HCL or as the API's JSON.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/config/blocks/config_block.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/quota.pb.h"

namespace drover::agent::cli {

struct SpecificationText {
    std::string name;  // for errors: the file's
    std::string text;
    bool json{};
};

// Appends the pairs of the map `key`.
void read_pairs(ConfigBlock& block, std::string_view key,
                google::protobuf::RepeatedPtrField<schema::StringPair>& out);

// Errors name the place.
[[nodiscard]] Result<schema::NodePool> read_node_pool(const SpecificationText& file);
[[nodiscard]] Result<schema::QuotaSpec> read_quota(const SpecificationText& file,
                                                   std::vector<std::string>& idle);
// `idle` gets the keys that are known and have no effect in this release.
[[nodiscard]] Result<schema::Namespace> read_namespace(const SpecificationText& file,
                                                       std::vector<std::string>& idle);

}  // namespace drover::agent::cli
