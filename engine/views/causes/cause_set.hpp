// Collects causes, and folds those with the same text into one that counts what they affect.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/schema/view.pb.h"

namespace drover::views {

using schema::Cause;

[[nodiscard]] Cause make_cause(Cause::Severity severity, Cause::Kind kind, std::string_view text);
// Its text is the wait's reason.
[[nodiscard]] Cause make_cause(Cause::Severity severity, Cause::Kind kind, schema::Wait wait);

class CauseSet {
public:
    // A folded cause keeps only one of its waits. `keeps_waits` keeps all of them.
    explicit CauseSet(bool keeps_waits = false) : keeps_waits_{keeps_waits} {}

    [[nodiscard]] bool keeps_waits() const { return keeps_waits_; }
    // Adds a wait that has no cause of its own.
    void add_wait(schema::Wait wait);
    [[nodiscard]] std::vector<schema::Wait> take_waits() { return std::exchange(waits_, {}); }

    // `nodes` are the nodes on which the cause occurs, and may hold duplicates.
    void add(Cause cause, std::vector<Uuid> nodes = {});
    // Adds the causes of another job.
    void merge(CauseSet other);
    void assign_to(const schema::Job& job);

    [[nodiscard]] bool empty() const { return entries_.empty(); }
    // The set must not be empty.
    [[nodiscard]] Cause::Severity severity() const { return std::get<0>(entries_.begin()->first); }
    [[nodiscard]] std::int64_t problem_count() const;
    // Returns at most `limit` causes, the most important one first.
    [[nodiscard]] std::vector<Cause> sorted(std::size_t limit) const;

private:
    struct Entry {
        Cause cause;
        std::vector<Uuid> nodes;
    };

    void fold(Cause cause, std::vector<Uuid> nodes);

    std::map<std::tuple<Cause::Severity, Cause::Kind, std::string>, Entry> entries_;
    std::vector<schema::Wait> waits_;
    bool keeps_waits_;
};

}  // namespace drover::views
