// The metadata of a node: what its configuration says, and what operators have changed since. The
// changes lie in a file of their own, which earlier releases leave alone.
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

// Any thread may use it.
class NodeMeta {
public:
    [[nodiscard]] Result<void> load(const Config& config);
    // `changes` is a JSON object, in which null unsets a key. They are durable when it returns.
    [[nodiscard]] Result<void> change(const std::string& changes);

    void fill(schema::Node& node) const;
    // With the members Meta, Dynamic and Static.
    [[nodiscard]] schema::JsonValue json() const;

private:
    using Dynamic = std::map<std::string, std::optional<std::string>>;
    [[nodiscard]] Result<Dynamic> changed(const std::string& changes) const;
    [[nodiscard]] std::map<std::string, std::string> merged() const;

    mutable std::mutex mutex_;
    std::string file_;
    std::map<std::string, std::string> static_;
    Dynamic dynamic_;  // a key without a value hides the static one
};

}  // namespace drover::agent
