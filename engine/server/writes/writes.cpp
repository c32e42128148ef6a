#include "engine/server/writes/writes.hpp"

#include "engine/jobspec/bounds.hpp"
#include "engine/schema/objects/work_budget.hpp"

namespace drover::server {

const Write* find_write(const schema::Request& request) {
    for (const auto writes : writes_by_subject) {
        for (const Write& write : writes()) {
            if (write.body == request.body_case()) return &write;
        }
    }
    return nullptr;
}

bool is_write(const schema::Request& request) { return find_write(request) != nullptr; }

Result<Draft> draft(const DraftContext& context) {
    if (auto within = jobspec::check_bounds(context.request); !within) {
        return tl::unexpected{std::move(within.error())};
    }
    schema::WorkBudget budget{*schema::Request::descriptor()};
    if (auto within = budget.spend_on_patterns(context.request); !within)
        return tl::unexpected{std::move(within.error())};
    const Write* const write = find_write(context.request);
    if (write != nullptr && write->draft_from_state != nullptr)
        return write->draft_from_state(context);
    if (write != nullptr && write->draft_from_request != nullptr)
        return write->draft_from_request(context);
    return fail(Errc::invalid_argument, "the request has no body that changes anything");
}

void fill_written(schema::Response& response, const schema::Request& request,
                  const schema::Entry& entry, const state::StateView& after) {
    response.set_index(after.applied_index());
    const Write* const write = find_write(request);
    if (write != nullptr && write->fill_response != nullptr)
        write->fill_response({request, entry, after, response});
}

}  // namespace drover::server
