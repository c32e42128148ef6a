// The window of all waits.
#include "engine/views/jobs.hpp"
#include "engine/views/kinds.hpp"
#include "engine/views/window.hpp"

namespace drover::views {

Result<Json> wait_window(Context& context) {
    std::optional<Uuid> node;
    if (!context.query.node().empty())
        node = Uuid::from_text(context.query.node()).value_or(state::greatest_id());
    std::vector<Wait> waits = JobReader{context}.waits(context.query.job(), node);
    std::vector<std::string_view> kinds;
    for (const WaitRule& rule : wait_rules()) kinds.push_back(rule.name);
    return Window{std::move(waits)}
        .id(&Wait::id)
        .states(std::move(kinds), &Wait::kind)
        .text("Namespace", &Wait::namespace_)
        .text("JobID", &Wait::job_id)
        .text("Subject", &Wait::subject)
        .text("Reason", &Wait::reason)
        .number("Since", &Wait::since)
        .number("Until", &Wait::until)
        .answer(context, "Since", [](const Wait& wait) { return wait; });
}

}  // namespace drover::views
