// The allocations of one node, and which of them the servers have changed of late: an agent's pull
// is answered from that, and not by a look at everything that ever ran there.
//
// A placement copies this for one node, out of memory that nothing else had near: so it is one
// block, and what has been there for long is shared with the copies before.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "engine/base/uuid.hpp"

namespace drover::state {

class NodeWork {
public:
    // The servers placed it, or changed what they want of it.
    void changed(const Uuid& allocation, std::uint64_t index, bool fresh);
    // It is stored no more; 0 where that index is not known.
    void removed(const Uuid& allocation, std::uint64_t index);

    // That of the newest change.
    [[nodiscard]] std::uint64_t index() const { return index_; }
    // How many allocations the node has.
    [[nodiscard]] std::uint64_t total() const {
        return fresh_.size() + (settled_ == nullptr ? 0 : settled_->size());
    }
    // Of all of them, in order.
    [[nodiscard]] std::vector<Uuid> ids() const;
    // Whether everything that came after the index is among the latest changes. An index that is
    // still to come is one of another history: a snapshot was brought back on servers that count
    // anew.
    [[nodiscard]] bool knows_since(std::uint64_t index) const {
        return index >= floor_ && index <= index_;
    }
    // Whether nothing was removed since. The rows themselves then tell what has changed.
    [[nodiscard]] bool only_grew_since(std::uint64_t index) const {
        return index >= removed_at_ && index <= index_;
    }
    // By id; only where knows_since().
    [[nodiscard]] std::vector<Uuid> since(std::uint64_t index) const;

private:
    // A few, in place.
    template <class T>
    class Few {
    public:
        [[nodiscard]] bool full() const { return size_ == items_.size(); }
        [[nodiscard]] std::size_t size() const { return size_; }
        [[nodiscard]] T* begin() { return items_.data(); }
        [[nodiscard]] T* end() { return items_.data() + size_; }
        [[nodiscard]] const T* begin() const { return items_.data(); }
        [[nodiscard]] const T* end() const { return items_.data() + size_; }
        void add(const T& item) { items_[size_++] = item; }
        template <class Unwanted>
        void remove_if(const Unwanted& unwanted) {
            size_ = static_cast<std::size_t>(std::remove_if(begin(), end(), unwanted) - begin());
        }
        void clear() { size_ = 0; }

    private:
        std::array<T, 16> items_;
        std::size_t size_ = 0;
    };
    struct Change {
        std::uint64_t index;
        Uuid id;
        friend auto operator<=>(const Change&, const Change&) = default;
    };
    // An agent pulls a few times a second, and a node may be filled in one. Where more than these
    // changed in between, a look at all rows is as good.
    static constexpr std::size_t changes_kept = 256;
    void set_latest_aside();

    std::uint64_t index_ = 1;
    std::uint64_t floor_ = 1;  // changes up to this one may be forgotten
    std::uint64_t removed_at_ = 1;
    Few<Change> latest_;       // an allocation once
    std::shared_ptr<const std::vector<Change>> before_latest_;  // in order; null: none
    Few<Uuid> fresh_;                                           // not yet among the settled ones
    std::shared_ptr<const std::vector<Uuid>> settled_;          // in order; null: none
};

}  // namespace drover::state
