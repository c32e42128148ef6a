// What a fuzzy search finds. See reads.hpp.
#include <algorithm>
#include <cctype>

#include "sim/model/access/reads.hpp"
#include "sim/model/access/visibility.hpp"

namespace drover::sim::model::access {
namespace {

constexpr std::pair<std::string_view, std::string_view> tables_by_context[]{
    {"jobs", "jobs"},      {"allocs", "allocations"},    {"nodes", "nodes"},
    {"vars", "variables"}, {"namespaces", "namespaces"}, {"node_pools", "node_pools"}};

using NamesByContext = std::map<std::string, std::vector<std::string>>;

void add_names_in(const schema::Job& job, NamesByContext& names) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        names["groups"].push_back(group.name());
        for (const auto& service : group.services()) names["services"].push_back(service.name());
        for (const schema::Task& task : group.tasks()) {
            names["tasks"].push_back(task.name());
            for (const auto& service : task.services()) names["services"].push_back(service.name());
        }
    }
}

// A table with more visible rows than the limit is left out, since the order of the scan is open.
NamesByContext searched_names(const AnsweredQuery& read) {
    const schema::FuzzySearch& search = read.request.query().fuzzy_search();
    const std::string space = target_space(read.request);
    NamesByContext all;
    for (const auto& [context, table] : tables_by_context) {
        if (std::ranges::count(search.contexts(), context) == 0) continue;
        NamesByContext names;
        std::vector<std::string>& own = names[std::string{context}];
        for (const Row& row : read.store.rows(table)) {
            if ((space != "*" && !row.space.empty() && row.space != space) ||
                !may_see(read.caller, *row.body).value_or(false))
                continue;
            own.push_back(context == "vars" ? row.id : text_in(*row.body, "name"));
            if (context == "jobs") add_names_in(row.as<schema::Job>(), names);
        }
        if (std::ssize(own) <= search.limit_query()) all.merge(names);
    }
    return all;
}

}  // namespace

std::string search_fault(const AnsweredQuery& read) {
    const schema::FuzzySearch& search = read.request.query().fuzzy_search();
    const auto rank_of = [&](const std::string& name) {
        const auto lower = [](unsigned char letter) { return std::tolower(letter); };
        const auto match = std::ranges::search(name, search.text(), {}, lower, lower);
        return std::tuple{match.empty(), match.begin() - name.begin(), name.size(), name};
    };
    NamesByContext returned;
    for (const auto& context : read.response.fuzzy_matches().contexts()) {
        for (const auto& match : context.matches()) returned[context.name()].push_back(match.id());
    }
    for (auto& [context, names] : searched_names(read)) {
        std::erase_if(names, [&](const std::string& name) { return std::get<0>(rank_of(name)); });
        std::ranges::sort(names, {}, rank_of);
        const bool is_right = std::ssize(names) > search.limit_results()
                                  ? std::ssize(returned[context]) == search.limit_results()
                                  : returned[context] == names;
        if (!is_right) return "did not return the matching " + context + " in their order";
    }
    return {};
}

}  // namespace drover::sim::model::access
