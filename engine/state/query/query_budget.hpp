// The work that one query may do, counted in steps of about one comparison.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "engine/base/result.hpp"

namespace drover::state {

class QueryBudget {
public:
    // A filter or search may use steps_max steps, plus steps_for_row for each row that it examines.
    static constexpr std::uint64_t steps_max = 10'000'000;
    static constexpr std::uint64_t steps_for_row = 1000;

    QueryBudget() = default;
    // The query also stops after `total_max` steps of any kind, or when `cancelled` returns true.
    QueryBudget(std::uint64_t total_max, std::function<bool()> cancelled)
        : total_max_{total_max}, cancelled_{std::move(cancelled)} {}

    // The next four functions return false once the query must stop.

    // Charges work that depends on the caller's filter or search text.
    bool spend(std::uint64_t steps) {
        spent_ += steps;
        if (spent_ > allowed_) is_over_ = true;
        return count(steps);
    }
    // Charges the worst case of searching `text` bytes for a string of `needle` bytes.
    bool spend_on_search(std::size_t text, std::size_t needle);
    // Charges work that depends only on the size of the state. It counts only towards `total_max`.
    bool count(std::uint64_t steps) {
        total_ += steps;
        if (total_ >= next_poll_) poll_limits();
        return !is_over_;
    }
    bool begin_row();

    [[nodiscard]] bool is_over() const { return is_over_; }
    [[nodiscard]] bool exceeds_total() const { return total_ > total_max_; }
    // Returns why the query was stopped.
    [[nodiscard]] Error error() const;

private:
    void poll_limits();

    std::uint64_t total_max_ = UINT64_MAX;
    std::function<bool()> cancelled_;
    std::uint64_t allowed_ = steps_max;
    std::uint64_t spent_ = 0;
    std::uint64_t total_ = 0;
    std::uint64_t next_poll_ = 0;
    bool is_over_ = false;
};

}  // namespace drover::state
