// The ordered list of a world's workloads, fault sources and checkers, with lookup by type in
// constant time. Copying the list copies every part.
#pragma once

#include <cstddef>
#include <limits>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "engine/base/ensure.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class Parts {
public:
    Parts() = default;
    Parts(const Parts& other);
    Parts(Parts&&) noexcept = default;
    Parts& operator=(const Parts& other) { return *this = Parts{other}; }
    Parts& operator=(Parts&&) noexcept = default;
    ~Parts() = default;

    // Appends a part. get() finds it by its own type and by each of `Interfaces`. Each type may be
    // registered only once.
    template <class... Interfaces, class Type>
    void add(Type part) {
        static_assert((std::is_base_of_v<Interfaces, Type> && ...));
        const std::size_t position = entries_.size();
        entries_.push_back({std::make_unique<Type>(std::move(part)), &clone<Type>});
        register_type(type_number<Type>(), position);
        (register_type(type_number<Interfaces>(), position), ...);
        if constexpr (std::is_base_of_v<Observer, Type>) {
            observers_.push_back(position);
            subscribe(&Type::step_begins, &Observer::step_begins, position);
            subscribe(&Type::server_stepped, &Observer::server_stepped, position);
            subscribe(&Type::log_written, &Observer::log_written, position);
            subscribe(&Type::message_sent, &Observer::message_sent, position);
            subscribe(&Type::agent_step_begins, &Observer::agent_step_begins, position);
            subscribe(&Type::agent_stepped, &Observer::agent_stepped, position);
        }
    }

    // The type must have been registered by add().
    template <class Type>
    [[nodiscard]] const Type& get() const {
        return static_cast<const Type&>(find(type_number<Type>()));
    }
    template <class Type>
    [[nodiscard]] Type& get() {
        return static_cast<Type&>(find(type_number<Type>()));
    }

    // Both functions visit the parts in the order in which they were added.
    template <class Visit>
    void for_each(Visit visit) {
        for (const Entry& entry : entries_) visit(*entry.part);
    }
    // It visits only observers, and may pass over those that do not override the hook of this type.
    template <class Hook, class Visit>
    void for_each_observer_of(Visit visit) {
        const std::size_t hook = type_number<Hook>();
        const bool is_indexed = hook < subscribers_.size() && !subscribers_[hook].empty();
        for (const std::size_t position : is_indexed ? subscribers_[hook] : observers_)
            visit(static_cast<Observer&>(*entries_[position].part));
    }

private:
    struct Entry {
        std::unique_ptr<Part> part;
        std::unique_ptr<Part> (*clone)(const Part&);
    };
    static constexpr std::size_t absent = std::numeric_limits<std::size_t>::max();

    template <class Type>
    static std::unique_ptr<Part> clone(const Part& part) {
        return std::make_unique<Type>(static_cast<const Type&>(part));
    }

    // Each type gets a process-wide number on first use, on any thread. The number only indexes
    // `positions_`, so it has no influence on a run.
    template <class Type>
    static std::size_t type_number() {
        static const std::size_t number = next_type_number();
        return number;
    }
    static std::size_t next_type_number();

    // The hooks of each step have lists of their own. Each of them has a type that no other has.
    template <class Override, class Hook>
    void subscribe(Override /*own*/, Hook /*inherited*/, std::size_t position) {
        if (std::is_same_v<Override, Hook>) return;
        subscribers_.resize(std::max(subscribers_.size(), type_number<Hook>() + 1));
        subscribers_[type_number<Hook>()].push_back(position);
    }
    void register_type(std::size_t type, std::size_t position);
    [[nodiscard]] Part& find(std::size_t type) const {
        ENSURE(type < positions_.size() && positions_[type] != absent);
        return *entries_[positions_[type]].part;
    }

    std::vector<Entry> entries_;
    std::vector<std::size_t> positions_;  // maps a type's number to its position in `entries_`
    std::vector<std::size_t> observers_;  // positions in `entries_`
    std::vector<std::vector<std::size_t>> subscribers_;  // of these, by the number of a hook's type
};

}  // namespace drover::sim
