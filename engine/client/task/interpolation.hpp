// Replaces ${...} in texts of a task by what is known of its node and its environment. A name that
// nobody knows stays as it stands, and "$${" stands for a literal "${".
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "engine/schema/task.pb.h"

namespace drover::schema {
class Node;
}

namespace drover::client {

// The name under which a task gets a variable: shells take only letters, digits, '_' and '.'.
[[nodiscard]] std::string variable_name(std::string_view name);

// It looks names up where they are: most texts have none in them. The node must outlive it.
class Interpolation {
public:
    using Variables = std::map<std::string, std::string>;

    // `tasks` is the number of those that share the budget of their allocation.
    Interpolation(const schema::Node& node, std::string_view region, int tasks = 1);

    // Environment variables, known by their plain name and as env["NAME"]. Those of the agent are
    // also known with their labels as the job wrote them, such as NOMAD_PORT_my-port.
    void add_environment(const Variables& environment);

    [[nodiscard]] std::string text(std::string_view source) const;
    // Every text in the value, however deep; keys of objects stay.
    void apply(schema::Value& value) const;
    // The configuration and the user; the environment is made elsewhere.
    void apply(schema::Task& task) const;
    void apply(schema::Secret& secret) const;

    // A short text may name a long value any number of times. Once all calls together have put in
    // this much, further names stay as they stand, and the task must not start.
    static constexpr std::size_t inserted_bytes_max = std::size_t{32} << 20;
    static constexpr std::size_t allocation_bytes_max = std::size_t{64} << 20;
    static constexpr const char* exhausted_text =
        "the values of all ${...} in the task come to more than 32 MiB, or than its equal share "
        "of the group's 64 MiB; name large values less often, or put them into a file with a "
        "template";
    [[nodiscard]] bool is_exhausted() const { return inserted_bytes_ > bytes_max_; }

private:
    [[nodiscard]] std::optional<std::string> find(std::string_view name) const;

    const schema::Node* node_;
    std::string region_;
    Variables environment_;
    std::size_t bytes_max_;
    mutable std::size_t inserted_bytes_ = 0;
};

}  // namespace drover::client
