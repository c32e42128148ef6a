// Stores pending values in numbered slots, so that an event needs to hold only a slot number. A
// released slot is reused without allocating memory.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace drover::sim {

template <class Value>
class SlotPool {
public:
    SlotPool() = default;
    SlotPool(const SlotPool& other) : free_{other.free_} {
        for (const auto& value : other.values_) values_.push_back(std::make_unique<Slot>(*value));
    }
    SlotPool(SlotPool&&) noexcept = default;
    SlotPool& operator=(const SlotPool& other) { return *this = SlotPool{other}; }
    SlotPool& operator=(SlotPool&&) noexcept = default;
    ~SlotPool() = default;

    // Constructs a value in a free slot and returns the slot's number. The value's address is
    // stable until release().
    template <class... Arguments>
    [[nodiscard]] std::uint32_t put(Arguments&&... arguments) {
        if (free_.empty()) [[unlikely]]
            grow();
        const std::uint32_t slot = free_.back();
        free_.pop_back();
        values_[slot]->emplace(std::forward<Arguments>(arguments)...);
        return slot;
    }
    [[nodiscard]] Value& operator[](std::uint32_t slot) { return **values_[slot]; }
    void release(std::uint32_t slot) {
        values_[slot]->reset();
        free_.push_back(slot);
    }

private:
    using Slot = std::optional<Value>;
    void grow() {
        free_.push_back(static_cast<std::uint32_t>(values_.size()));
        values_.push_back(std::make_unique<Slot>());
    }

    std::vector<std::unique_ptr<Slot>> values_;
    std::vector<std::uint32_t> free_;
};

}  // namespace drover::sim
