// What will happen, in the order in which it will: by time, and within one instant by the order of
// scheduling. Virtual time jumps from one event to the next.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/world/kernel/slot_pool.hpp"

namespace drover::sim {

class World;

// Captures values only, never a pointer into the world: a copied world keeps its own future.
using Action = std::function<void(World&)>;

class EventQueue {
public:
    void push(Instant at, Action&& action) {
        const Event event{at, next_++, actions_.put(std::move(action))};
        // The new event is behind all others of its instant.
        if (!far_.empty() && far_.front().at <= at) return push_far(event);
        if (near_.size() == near_max) {
            push_far(near_.front());
            near_.erase(near_.begin());
            if (far_.front().at <= at) return push_far(event);
        }
        near_.push_back(event);
        auto place = near_.end() - 1;
        for (; place != near_.begin() && place[-1].at <= at; --place) *place = place[-1];
        *place = event;
    }
    [[nodiscard]] bool empty() const { return near_.empty() && far_.empty(); }
    [[nodiscard]] Instant next_at() const {
        return (near_.empty() ? far_.front() : near_.back()).at;
    }
    // Runs what happens at next_at(), which may add events.
    void run_next(World& world) {
        std::vector<Event>& events = near_.empty() ? far_ : near_;
        if (near_.empty()) std::pop_heap(far_.begin(), far_.end(), Later{});
        const std::uint32_t place = events.back().place;
        events.pop_back();
        actions_[place](world);
        actions_.release(place);
    }

private:
    // Small: a heap moves its entries often.
    struct Event {
        Instant at;
        std::uint64_t number;
        std::uint32_t place;  // of its action
    };
    struct Later {
        bool operator()(const Event& a, const Event& b) const {
            return a.at != b.at ? a.at > b.at : a.number > b.number;
        }
    };
    void push_far(const Event& event) {
        far_.push_back(event);
        std::push_heap(far_.begin(), far_.end(), Later{});
    }

    // Most events are due before all that wait already, and never enter the heap.
    static constexpr std::size_t near_max = 16;
    std::vector<Event> near_;  // sorted, the first to happen at the back; all before those of far_
    std::vector<Event> far_;   // a heap
    SlotPool<Action> actions_;
    std::uint64_t next_{0};
};

}  // namespace drover::sim
