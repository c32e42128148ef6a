// The entries of a log, side by side. New ones come at the end; old ones leave at the beginning,
// and their room is used again: a log that grows and is compacted all the time allocates nothing.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "engine/raft/types.hpp"

namespace drover::raft {

class EntryQueue {
public:
    EntryQueue() = default;
    explicit EntryQueue(std::vector<Entry> entries) : all_{std::move(entries)} {
        for (const Entry& entry : all_) bytes_ += entry.size_bytes();
    }

    [[nodiscard]] bool empty() const { return size() == 0; }
    [[nodiscard]] std::size_t size() const { return all_.size() - dropped_; }
    [[nodiscard]] const Entry* begin() const { return all_.data() + dropped_; }
    [[nodiscard]] const Entry* end() const { return all_.data() + all_.size(); }
    [[nodiscard]] const Entry& operator[](std::size_t at) const { return all_[dropped_ + at]; }
    [[nodiscard]] const Entry& back() const { return all_.back(); }
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

    void push_back(Entry entry) {
        bytes_ += entry.size_bytes();
        all_.push_back(std::move(entry));
    }
    void clear() {
        all_.clear();
        bytes_ = 0;
        dropped_ = 0;
    }
    // Cuts the end off.
    void shorten_to(std::size_t size) {
        for (; this->size() > size; all_.pop_back()) bytes_ -= back().size_bytes();
    }
    // Cuts the beginning off. Their bytes go at once, their places when they are the larger part:
    // so each entry that stays is moved at most once for each that goes.
    void drop(std::size_t count) {
        for (std::size_t i = 0; i < count; ++i) {
            bytes_ -= all_[dropped_ + i].size_bytes();
            all_[dropped_ + i].data = {};
        }
        dropped_ += count;
        if (dropped_ <= size()) return;
        all_.erase(all_.begin(), all_.begin() + static_cast<std::ptrdiff_t>(dropped_));
        dropped_ = 0;
    }

private:
    std::vector<Entry> all_;
    std::size_t dropped_{0};
    std::uint64_t bytes_{0};
};

}  // namespace drover::raft
