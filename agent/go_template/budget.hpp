// Limits the steps, memory and CPU time of one render. Every check throws a TemplateError when its
// limit is exceeded. The budget is thread-local, so template functions need no extra argument.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

#include "agent/go_template/go_template.hpp"
#include "engine/base/time.hpp"

namespace drover::agent::go_template {

// The size of a value: its number of nested values, including itself, and the bytes in all its
// strings and keys.
struct Size {
    std::size_t values = 0, bytes = 0;

    Size& operator+=(const Size& other) {
        values += other.values;
        bytes += other.bytes;
        return *this;
    }
};

// Acts as the budget of the current thread for the lifetime of this object.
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
    Duration deadline_;  // in the thread's CPU time
    std::size_t steps_ = 0, next_check_ = 0, memory_ = 0;
};

// Charges steps to the budget. One step is about the work of evaluating one variable.
void spend_steps(std::size_t steps = 1);
// Charges the steps for reading data of this size `times` times.
void spend_reading(const Size& size, std::size_t times = 1);
// Charges allocated bytes. Freed memory is never credited, so the limit also bounds copying work.
void spend_memory(std::size_t bytes);
void spend_memory_for(const schema::JsonValue& made);
// Checks the CPU time limit and cancellation. Call it during work whose steps cannot be counted.
void check_clock();

// Measures a value. Throws if the value is nested too deeply.
[[nodiscard]] Size size_of(const schema::JsonValue& value);
// These two functions throw if a value is too large. A template function whose result can be many
// times larger than its arguments must call them while the result grows.
void check_size(const Size& size);
inline void check_text_size(std::size_t bytes) { check_size({1, bytes}); }

// Throws a limit error. The message must not quote a value, because it is shown even after the
// template has read secrets.
[[noreturn]] void refuse_at_limit(std::string message);

}  // namespace drover::agent::go_template
