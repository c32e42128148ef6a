// Numbered places for values that wait, so that an event needs to hold only a number. A place that
// was given back is used again, and then costs no allocation.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace drover::sim {

template <class Value>
class Places {
public:
    Places() = default;
    Places(const Places& other) : free_{other.free_} {
        for (const auto& value : other.values_) values_.push_back(std::make_unique<Place>(*value));
    }
    Places(Places&&) noexcept = default;
    Places& operator=(const Places& other) { return *this = Places{other}; }
    Places& operator=(Places&&) noexcept = default;
    ~Places() = default;

    // Makes a value from the arguments. Its address stays the same until give_back().
    template <class... Arguments>
    [[nodiscard]] std::uint32_t put(Arguments&&... arguments) {
        if (free_.empty()) [[unlikely]]
            grow();
        const std::uint32_t place = free_.back();
        free_.pop_back();
        values_[place]->emplace(std::forward<Arguments>(arguments)...);
        return place;
    }
    [[nodiscard]] Value& operator[](std::uint32_t place) { return **values_[place]; }
    void give_back(std::uint32_t place) {
        values_[place]->reset();
        free_.push_back(place);
    }

private:
    using Place = std::optional<Value>;
    void grow() {
        free_.push_back(static_cast<std::uint32_t>(values_.size()));
        values_.push_back(std::make_unique<Place>());
    }

    std::vector<std::unique_ptr<Place>> values_;
    std::vector<std::uint32_t> free_;
};

}  // namespace drover::sim
