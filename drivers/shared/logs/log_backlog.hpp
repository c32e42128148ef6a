// The files of one log that a reader has yet to read. A task can put any number of files into its
// log directory, so each call does a bounded amount of work.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

class LogBacklog {
public:
    enum class Order : std::uint8_t { oldest_first, newest_first };

    explicit LogBacklog(Order order = Order::oldest_first) : order_{order} {}

    // Starts to add the files "<prefix>.<number>" whose number is at least `first`.
    [[nodiscard]] Result<void> begin_listing(const std::string& directory, std::string prefix,
                                             std::uint64_t first);
    [[nodiscard]] Result<void> list_some();
    [[nodiscard]] bool is_listing() const { return listing_ != nullptr; }

    void add(std::uint64_t number);
    [[nodiscard]] bool empty() const { return heap_.empty(); }
    [[nodiscard]] std::uint64_t front() const { return heap_.front(); }
    void pop();

private:
    [[nodiscard]] auto comes_later() const {
        return [this](std::uint64_t a, std::uint64_t b) {
            return order_ == Order::oldest_first ? a > b : a < b;
        };
    }

    Order order_;
    std::deque<std::uint64_t> heap_;  // a vector would copy all numbers when it grows
    os::Listing listing_;
    UniqueFd folder_;
    std::string directory_, prefix_;
    std::uint64_t first_{};
};

}  // namespace drover::drivers
