// A view of the arguments of one function call. It holds pointers and copies no values.
#pragma once

#include <cstddef>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <utility>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

class Arguments {
public:
    using Pointers = std::vector<const schema::JsonValue*>;

    class Iterator {
    public:
        using iterator_category = std::forward_iterator_tag;
        using value_type = schema::JsonValue;
        using difference_type = std::ptrdiff_t;
        using pointer = const value_type*;
        using reference = const value_type&;

        Iterator() = default;
        explicit Iterator(Pointers::const_iterator at) : at_{at} {}

        reference operator*() const { return **at_; }
        Iterator& operator++() {
            ++at_;
            return *this;
        }
        Iterator operator++(int) { return Iterator{at_++}; }
        Iterator operator+(difference_type count) const { return Iterator{at_ + count}; }
        friend bool operator==(const Iterator&, const Iterator&) = default;

    private:
        Pointers::const_iterator at_{};
    };

    explicit Arguments(Pointers values) : values_{std::move(values)} {}
    // Lets one template function call another with a braced list of values.
    Arguments(std::initializer_list<std::reference_wrapper<const schema::JsonValue>> values) {
        for (const schema::JsonValue& one : values) values_.push_back(&one);
    }

    [[nodiscard]] std::size_t size() const { return values_.size(); }
    [[nodiscard]] bool empty() const { return values_.empty(); }
    [[nodiscard]] const schema::JsonValue& operator[](std::size_t i) const { return *values_[i]; }
    [[nodiscard]] const schema::JsonValue& back() const { return *values_.back(); }
    [[nodiscard]] Iterator begin() const { return Iterator{values_.begin()}; }
    [[nodiscard]] Iterator end() const { return Iterator{values_.end()}; }

private:
    Pointers values_;
};

}  // namespace drover::agent::go_template
