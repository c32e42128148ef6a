// Implements budget.hpp.
#include "agent/go_template/budget.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::size_t budget_steps = 10'000'000;  // about one second of CPU time
constexpr std::size_t budget_memory = 160UL << 20U;
// The step limit stops nearly every runaway template first. The time limit is for regular
// expressions, whose cost the steps cannot predict.
constexpr Duration budget_time = std::chrono::seconds{10};
constexpr std::size_t steps_between_checks = 4096;
constexpr std::size_t values_read_in_a_step = 8, bytes_read_in_a_step = 128;
constexpr std::size_t value_members_max = 1'000'000, value_bytes_max = 64UL << 20U;
constexpr int value_depth_max = 128;

thread_local Budget* budget_of_thread = nullptr;

Duration processor_time() {
    timespec time{};
    (void)::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return std::chrono::seconds{time.tv_sec} + Duration{time.tv_nsec};
}

// Adds the size of `value` to `size`, and returns the number of map keys in `value`.
std::size_t add_size(Size& size, const JsonValue& value, int depth) {
    if (depth > value_depth_max) refuse_at_limit("a value is nested more than 128 levels deep");
    ++size.values;
    std::size_t keys = 0;
    if (const auto* const text = value.text()) {
        size.bytes += text->size();
    } else if (const auto* const list = value.array()) {
        for (const auto& one : *list) keys += add_size(size, one, depth + 1);
    } else if (const auto* const members = value.object()) {
        for (const auto& [key, one] : *members) {
            size.bytes += key.size();
            keys += 1 + add_size(size, one, depth + 1);
        }
    }
    return keys;
}

}  // namespace

Budget::Budget(std::function<bool()> is_cancelled)
    : is_cancelled_{std::move(is_cancelled)},
      outer_{std::exchange(budget_of_thread, this)},
      deadline_{processor_time() + budget_time} {}

Budget::~Budget() { budget_of_thread = outer_; }

void Budget::spend_steps(std::size_t steps) {
    steps_ += std::min(steps, budget_steps + 1);
    if (steps_ < next_check_) return;
    if (steps_ > budget_steps) {
        refuse_at_limit(
            "the template takes too long: it needs more than 10,000,000 steps; repeat less, or "
            "work on less data");
    }
    next_check_ = steps_ + steps_between_checks;
    check_clock();
}

void Budget::spend_memory(std::size_t bytes) {
    memory_ += bytes;
    if (memory_ > budget_memory) {
        refuse_at_limit(
            "the template needs too much memory: it and the values that it makes come to more "
            "than 160 MiB; make fewer or smaller ones");
    }
    spend_steps(bytes / bytes_read_in_a_step);
}

void Budget::check_clock() const {
    if (is_cancelled_ && is_cancelled_()) refuse_at_limit("the rendering was cancelled");
    if (processor_time() > deadline_) {
        refuse_at_limit(
            "the template takes too long: it needs more than 10 s of a processor; work on less "
            "data, or use simpler regular expressions");
    }
}

void spend_steps(std::size_t steps) {
    if (budget_of_thread != nullptr) budget_of_thread->spend_steps(steps);
}

void spend_reading(const Size& size, std::size_t times) {
    spend_steps(size.values * times / values_read_in_a_step +
                size.bytes * times / bytes_read_in_a_step);
}

void spend_memory(std::size_t bytes) {
    if (budget_of_thread != nullptr) budget_of_thread->spend_memory(bytes);
}

void spend_memory_for(const JsonValue& made) {
    Size size;
    const std::size_t keys = add_size(size, made, 0);
    check_size(size);
    spend_memory(size.values * sizeof(JsonValue) + keys * sizeof(std::string) + size.bytes);
}

void check_clock() {
    if (budget_of_thread != nullptr) budget_of_thread->check_clock();
}

Size size_of(const JsonValue& value) {
    Size size;
    (void)add_size(size, value, 0);
    return size;
}

void check_size(const Size& size) {
    if (size.values > value_members_max)
        refuse_at_limit("the value becomes too large: it has more than 1,000,000 elements");
    if (size.bytes > value_bytes_max)
        refuse_at_limit("the value becomes too large: it has more than 64 MiB of text");
}

void refuse_at_limit(std::string message) { throw Problem{std::move(message), true}; }

}  // namespace drover::agent::go_template
