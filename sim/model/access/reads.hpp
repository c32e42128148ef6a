// What a permitted query returns. See docs/reference/http-api.md and docs/reference/events.md.
#pragma once

#include <optional>

#include "sim/model/access/caller.hpp"

namespace drover::sim::model::access {

struct AnsweredQuery {
    const schema::Request& request;
    const schema::Response& response;
    const Caller& caller;
    const Store& store;
};

// Says how the response differs from the stored objects. Returns "" if it is right, and nullopt if
// the model does not cover this kind of query.
[[nodiscard]] std::optional<std::string> read_fault(const AnsweredQuery& read);

// The same for a fuzzy search, and for a subscription to the event stream.
[[nodiscard]] std::string search_fault(const AnsweredQuery& read);
[[nodiscard]] std::string event_fault(const AnsweredQuery& read);

}  // namespace drover::sim::model::access
