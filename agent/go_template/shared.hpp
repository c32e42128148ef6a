// Shared references to template values, and in-place changes to maps.
//
// Variables, arguments and sub-values share a value instead of copying it. Only maps are mutable,
// for example through `sprig_set`, and every reference sees a change, as in Go. A change moves map
// entries in memory, so each thread keeps a list of all its references and updates their pointers.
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
    // Refers to `part`, which is nested `levels` deep in `whole` or is a constant.
    Shared(const Shared& whole, const schema::JsonValue& part, std::size_t levels);
    // Refers to a value without owning it. The value must outlive the render and must not change.
    [[nodiscard]] static Shared borrowed(const schema::JsonValue& value);

    Shared(const Shared& other);
    Shared(Shared&& other) noexcept;
    Shared& operator=(const Shared& other);
    Shared& operator=(Shared&& other) noexcept;
    ~Shared();

    const schema::JsonValue& operator*() const { return *value_; }
    const schema::JsonValue* operator->() const { return value_; }
    // Returns how deeply the value is nested in the value that owns it.
    [[nodiscard]] std::size_t depth() const { return depth_; }

    // Sets a key of a map, or removes the key if `value` is nullopt. The map must not be borrowed.
    // Shared references to the old entry keep the old value, but raw pointers into the map become
    // invalid.
    static void change_member(const schema::JsonValue& map, const std::string& key,
                              std::optional<schema::JsonValue> value);
    // Keeps a value alive until the thread's last Shared is destroyed.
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

// Returns true if the function modifies the map in its first argument.
[[nodiscard]] bool changes_map(const Function& function);

}  // namespace drover::agent::go_template
