// Filter expressions of lists, as Nomad's tools write them: Status == "pending" and JobID matches
// "^web-". They speak of the members of an object's JSON, whatever its type.
//
//   value == Selector    also !=, in, not in, contains, not contains, matches, not matches
//   Selector is empty    and is not empty
//   any TaskGroups as group { group.Count == 1 }    also all, and two names: place or key, value
//   not, and, or, ( )    binding in this order
//
// A selector is Meta.owner, Meta["the owner"], TaskGroups.0.Name or "/TaskGroups/0/Name".
#pragma once

#include <memory>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/state/query/query_budget.hpp"

namespace google::protobuf {
class Descriptor;
class Message;
}  // namespace google::protobuf

namespace drover::state {

class Filter {
public:
    // For objects of this type: one that they cannot answer is an error, which names the place.
    // The filter goes on spending from `budget`, which must outlive it.
    [[nodiscard]] static Result<Filter> parse(std::string_view text,
                                              const google::protobuf::Descriptor& type,
                                              QueryBudget& budget);
    // False also where the budget is over.
    [[nodiscard]] bool matches(const google::protobuf::Message& object) const;

    struct Expression;  // an immutable tree

private:
    Filter(std::shared_ptr<const Expression> root, QueryBudget& budget)
        : root_{std::move(root)}, budget_{&budget} {}
    std::shared_ptr<const Expression> root_;
    QueryBudget* budget_;
};

}  // namespace drover::state
