// Implements shared.hpp.
#include "agent/go_template/shared.hpp"

#include <cstdint>
#include <forward_list>
#include <utility>
#include <vector>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

thread_local Shared* newest_reference = nullptr;
thread_local std::forward_list<JsonValue> kept_values;

}  // namespace

// This is not inlined, because g++ would falsely warn that the list keeps a dangling pointer to a
// local Shared.
[[gnu::noinline]] Shared::Shared(std::shared_ptr<JsonValue> owner, const JsonValue* value,
                                 std::size_t depth) noexcept
    : owner_{std::move(owner)},
      value_{value},
      depth_{depth},
      older_{std::exchange(newest_reference, this)} {
    if (older_ != nullptr) older_->newer_ = this;
}

Shared::Shared(JsonValue made) : Shared{std::make_shared<JsonValue>(std::move(made)), nullptr, 0} {
    value_ = owner_.get();
}

Shared::Shared(const Shared& whole, const JsonValue& part, std::size_t levels)
    : Shared{whole.owner_, &part, whole.depth_ + levels} {}

Shared Shared::borrowed(const JsonValue& value) { return Shared{nullptr, &value, 0}; }

Shared::Shared(const Shared& other) : Shared{other.owner_, other.value_, other.depth_} {}

Shared::Shared(Shared&& other) noexcept
    : Shared{std::move(other.owner_), other.value_, other.depth_} {}

Shared& Shared::operator=(const Shared& other) { return *this = Shared{other}; }

Shared& Shared::operator=(Shared&& other) noexcept {
    owner_ = std::move(other.owner_);
    value_ = other.value_;
    depth_ = other.depth_;
    return *this;
}

[[gnu::noinline]] Shared::~Shared() {
    (newer_ != nullptr ? newer_->older_ : newest_reference) = older_;
    if (older_ != nullptr) older_->newer_ = newer_;
    if (newest_reference == nullptr) kept_values.clear();
}

const JsonValue& Shared::keep(JsonValue value) {
    spend_memory(2 * sizeof(JsonValue));
    return kept_values.emplace_front(std::move(value));
}

void Shared::change_member(const JsonValue& map, const std::string& key,
                           std::optional<JsonValue> value) {
    auto& members = const_cast<JsonValue::Object&>(*map.object());
    const auto [place, is_there] = member_place(members, key);
    if (!is_there && !value) return;

    // Only the map's direct entries move. Nested values are on the heap and keep their addresses.
    std::vector<std::pair<Shared*, std::size_t>> affected;
    const auto begin = reinterpret_cast<std::uintptr_t>(members.data());
    std::size_t references = 0;
    for (Shared* one = newest_reference; one != nullptr; one = one->older_, ++references) {
        const std::size_t index =
            (reinterpret_cast<std::uintptr_t>(one->value_) - begin) / sizeof(JsonValue::Member);
        if (index < members.size()) affected.emplace_back(one, index);
    }
    const bool is_replaced = is_there && value;
    spend_reading({references / 4 + (is_replaced ? 0 : (members.size() - place) / 2), 0});
    if (!is_there) spend_memory(sizeof(JsonValue::Member) + key.size());

    const auto at = members.begin() + static_cast<std::ptrdiff_t>(place);
    const JsonValue* const old = is_there ? &keep(std::move(at->second)) : nullptr;
    if (is_replaced)
        at->second = std::move(*value);
    else if (is_there)
        members.erase(at);
    else
        members.emplace(at, key, std::move(*value));
    for (auto [one, index] : affected) {
        if (is_there && index == place) {
            one->value_ = old;
            continue;
        }
        if (!is_replaced && index >= place) index = is_there ? index - 1 : index + 1;
        one->value_ = &members[index].second;
    }
}

}  // namespace drover::agent::go_template
