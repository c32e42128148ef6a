#include "engine/schema/objects/node_attributes.hpp"

#include <charconv>
#include <memory>

#include "engine/schema/node.pb.h"
#include "engine/schema/pairs.hpp"

namespace drover::schema {

std::string_view attribute_of(const Node& node, std::string_view key) {
    for (const StringPair& pair : node.attributes()) {
        if (pair.key() == key) return pair.value();
    }
    return {};
}

bool predates(const Node& node, int minor) {
    const std::string_view release = attribute_of(node, release_attribute);
    int own = minor;
    if (release.starts_with("0."))
        std::from_chars(release.data() + 2, std::to_address(release.end()), own);
    return own < minor;
}

void set_attributes(Node& node, const std::map<std::string, std::string>& attributes) {
    std::map<std::string, std::string> all = attributes;
    for (const auto& pair : node.attributes()) all.emplace(pair.key(), pair.value());
    node.clear_attributes();
    add_pairs(*node.mutable_attributes(), all);
}

std::string platform_remedy(const std::string& cloud) {
    return cloud == "aws" || cloud == "gce" || cloud == "azure"
               ? "give the nodes' agents cloud = \"" + cloud + "\""
               : "only aws, gce and azure have them, so set the value in client.meta";
}

}  // namespace drover::schema
