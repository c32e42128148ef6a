// Flattens a configuration into key paths with digests, and compares them. See diff.hpp.
#include "agent/config/diff.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include "engine/hcl/hcl.hpp"

namespace drover::agent {
namespace {

std::size_t combined(std::size_t earlier, std::size_t later) { return earlier * 31 + later; }

// The parser bounds the depth of this recursion. Repeated blocks share one path.
void note_value(WrittenKeys& keys, const std::string& path, const hcl::Value& value, bool in_list) {
    if (value.is_object()) {
        for (const auto& [name, member] : value.as_object())
            note_value(keys, path + "." + name, member, false);
    } else if (value.is_list()) {
        for (const hcl::Value& item : value.as_list()) note_value(keys, path, item, true);
    } else if (const auto text = value.is_null() ? std::nullopt : hcl::to_string(value)) {
        WrittenKey& key = keys[path];
        key.digest = combined(key.digest, std::hash<std::string>{}(*text));
        key.is_list = in_list;
    }
}

}  // namespace

WrittenKeys keys_of(const hcl::Object& file) {
    WrittenKeys keys;
    for (const auto& [name, value] : file) note_value(keys, name, value, false);
    return keys;
}

void add_keys(WrittenKeys& earlier, const WrittenKeys& later) {
    for (const auto& [path, key] : later) {
        WrittenKey& merged = earlier[path];
        merged = {combined(key.is_list ? merged.digest : 0, key.digest), key.is_list};
    }
}

std::vector<std::string> changed_keys(const WrittenKeys& before, const WrittenKeys& after) {
    std::set<std::string> paths;
    for (const auto& [path, key] : before) {
        const auto found = after.find(path);
        if (found == after.end() || found->second.digest != key.digest) paths.insert(path);
    }
    for (const auto& [path, key] : after) {
        if (!before.contains(path)) paths.insert(path);
    }
    return {paths.begin(), paths.end()};
}

bool is_reloaded(std::string_view key) {
    return key.starts_with("log_") || key == "enable_syslog" || key == "syslog_facility" ||
           key.starts_with("http_api_response_headers.");
}

}  // namespace drover::agent
