// References to values, and changes to the maps that they refer to.
//
// Variables, arguments and parts of a value share it. Only maps change, as with `sprig_set`, and
// every reference sees the change, as in Go. A change moves members in memory, so all references of
// a thread are in one list, through which it corrects them.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

class Shared {
public:
    explicit Shared(schema::JsonValue made);
    // `part` lies `levels` deep within `whole`, or is a constant.
    Shared(const Shared& whole, const schema::JsonValue& part, std::size_t levels);
    // For a value that outlives the rendering and is never changed.
    [[nodiscard]] static Shared borrowed(const schema::JsonValue& value);

    Shared(const Shared& other);
    Shared(Shared&& other) noexcept;
    Shared& operator=(const Shared& other);
    Shared& operator=(Shared&& other) noexcept;
    ~Shared();

    const schema::JsonValue& operator*() const { return *value_; }
    const schema::JsonValue* operator->() const { return value_; }
    // How deep the value lies within the one that owns it.
    [[nodiscard]] std::size_t depth() const { return depth_; }

    // Sets or, without a value, removes a member of a map that is not borrowed. References to the
    // old member keep it. Plain pointers to members of the map become invalid.
    static void change_member(const schema::JsonValue& map, const std::string& key,
                              std::optional<schema::JsonValue> value);
    // Keeps a value for as long as the thread has any reference.
    static const schema::JsonValue& keep(schema::JsonValue value);

private:
    Shared(std::shared_ptr<schema::JsonValue> owner, const schema::JsonValue* value,
           std::size_t depth) noexcept;

    std::shared_ptr<schema::JsonValue> owner_;
    const schema::JsonValue* value_;
    std::size_t depth_;
    Shared* newer_ = nullptr;
    Shared* older_;
};

// Whether the function changes the map that is its first argument.
[[nodiscard]] bool changes_map(const Function& function);

}  // namespace drover::agent::go_template
