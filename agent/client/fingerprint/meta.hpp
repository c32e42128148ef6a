// Holds a node's metadata: the static keys from the configuration, and the dynamic keys that
// operators have set. Dynamic keys are stored in a separate file, which earlier releases ignore.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "agent/config/config.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

// This class is thread-safe.
class NodeMeta {
public:
    [[nodiscard]] Result<void> load(const Config& config);
    // `changes` is a JSON object, in which null unsets a key. The changes are durable when the call
    // returns.
    [[nodiscard]] Result<void> change(const std::string& changes);

    void fill(schema::Node& node) const;
    // Returns an object with the members Meta, Dynamic and Static.
    [[nodiscard]] schema::JsonValue json() const;

private:
    using Dynamic = std::map<std::string, std::optional<std::string>>;
    [[nodiscard]] Result<Dynamic> changed(const std::string& changes) const;
    [[nodiscard]] std::map<std::string, std::string> merged() const;

    mutable std::mutex mutex_;
    std::string file_;
    std::map<std::string, std::string> static_;
    Dynamic dynamic_;  // a key without a value hides the static key
};

}  // namespace drover::agent
