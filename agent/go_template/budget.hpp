// What one rendering may use: steps, bytes and processor time. Every check throws a Problem at its
// limit. The checks find the budget of their thread, so functions need no further argument.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

#include "agent/go_template/go_template.hpp"
#include "engine/base/time.hpp"

namespace drover::agent::go_template {

// The values within a value, itself included, and the bytes of their strings and keys.
struct Size {
    std::size_t values = 0, bytes = 0;

    Size& operator+=(const Size& other) {
        values += other.values;
        bytes += other.bytes;
        return *this;
    }
};

// Counts for its thread while it lives.
class Budget {
public:
    explicit Budget(std::function<bool()> is_cancelled);
    ~Budget();
    Budget(const Budget&) = delete;
    Budget& operator=(const Budget&) = delete;

    void spend_steps(std::size_t steps);
    void spend_memory(std::size_t bytes);
    void check_clock() const;

private:
    std::function<bool()> is_cancelled_;
    Budget* outer_;
    Duration deadline_;  // on the thread's processor clock
    std::size_t steps_ = 0, next_check_ = 0, memory_ = 0;
};

// A step is about as much work as the evaluation of one variable.
void spend_steps(std::size_t steps = 1);
// For `times` passes over so much data.
void spend_reading(const Size& size, std::size_t times = 1);
// Memory is never given back, so the limit also bounds the work of copying.
void spend_memory(std::size_t bytes);
void spend_memory_for(const schema::JsonValue& made);
// For work whose steps cannot be counted. It also notices a cancellation.
void check_clock();

// Refuses a value that is nested too deeply.
[[nodiscard]] Size size_of(const schema::JsonValue& value);
// Refuse a value that is too large. A function whose result can be many times as large as its
// arguments calls them while the result grows.
void check_size(const Size& size);
inline void check_text_size(std::size_t bytes) { check_size({1, bytes}); }

// Its message is shown even where a template has read secrets, so it must not quote a value.
[[noreturn]] void refuse_at_limit(std::string message);

}  // namespace drover::agent::go_template
