// What a subscription to the event stream returns. See reads.hpp.
#include <algorithm>

#include "sim/model/access/reads.hpp"
#include "sim/model/access/visibility.hpp"

namespace drover::sim::model::access {
namespace {

struct TopicForm {
    std::string_view name, table;
    const char* changed_at = "modify_index";  // the field with the index of an event of the row
};

constexpr TopicForm topic_forms[]{
    {"Job", "jobs", "job_modify_index"},
    {"Evaluation", "evaluations"},
    {"Allocation", "allocations"},
    {"Deployment", "deployments"},
    {"Service", "services"},
    {"NodePool", "node_pools"},
    {"Variable", "variables"},
    {"ACLToken", "acl_tokens"},
    {"ACLPolicy", "acl_policies"},
    {"ACLRole", "acl_roles"},
};

bool is_subscribed(const schema::Request& request, const schema::Event& event) {
    const std::string space = target_space(request);
    if (space != "*" && !event.namespace_().empty() && event.namespace_() != space) return false;
    return std::ranges::any_of(request.query().events().topics(), [&](const auto& topic) {
        return (topic.name() == "*" || topic.name() == event.topic()) &&
               (topic.key() == "*" || topic.key() == event.key() ||
                std::ranges::count(event.filter_keys(), topic.key()) != 0);
    });
}

bool lacks_event(const AnsweredQuery& read, const TopicForm& topic, const Row& row) {
    const std::uint64_t index = number_in(*row.body, topic.changed_at);
    if (index <= read.request.query().min_index() || index > read.response.index()) return false;
    if (index == 1) return false;  // the built-in node pools come from no entry
    schema::Event due;
    due.set_topic(std::string{topic.name});
    due.set_namespace_(row.space);
    due.set_key(row.id);
    due.add_filter_keys(text_in(*row.body, "job_id"));
    const auto is_due = [&](const schema::Event& event) {
        return event.index() == index && event.topic() == topic.name && event.key() == row.id;
    };
    return is_subscribed(read.request, due) && may_see(read.caller, *row.body) == true &&
           std::ranges::none_of(read.response.events().events(), is_due);
}

}  // namespace

std::string event_fault(const AnsweredQuery& read) {
    for (const schema::Event& event : read.response.events().events()) {
        if (!is_subscribed(read.request, event) ||
            event.index() <= read.request.query().min_index())
            return "returned an unrequested event of " + event.topic() + " " + event.key();
    }
    // A new subscription starts at the oldest buffered event.
    if (read.response.has_failure() || !read.request.query().events().continues()) return {};
    for (const TopicForm& topic : topic_forms) {
        for (const Row& row : read.store.rows(topic.table)) {
            if (lacks_event(read, topic, row))
                return "skipped an event of " + std::string{topic.name} + " " + row.key();
        }
    }
    return {};
}

}  // namespace drover::sim::model::access
