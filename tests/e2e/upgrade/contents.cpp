#include "tests/e2e/upgrade/contents.hpp"

namespace drover::agent::releases {
namespace {

using cluster::items;
using cluster::text;

bool names_launch(std::string_view id) { return id.contains("/periodic-"); }

// Removes the child jobs of periodic launches, their rows in lists, and their counts in the
// parent's summary.
void remove_periodic_launches(Json& value) {
    if (auto* rows = value.array()) {
        std::erase_if(*rows, [](const Json& row) {
            return names_launch(text(row, {"ID"})) || names_launch(text(row, {"JobID"}));
        });
        for (Json& row : *rows) remove_periodic_launches(row);
    } else if (auto* members = value.object()) {
        std::erase_if(*members, [](const Json::Member& one) { return names_launch(one.first); });
        if (text(value, {"JobID"}) == "nightly" && value.find("Children") != nullptr) {
            value.remove("Children");
            value.remove("ModifyIndex");
        }
        for (auto& member : *members) remove_periodic_launches(member.second);
    }
}

// Release 0.2.0 reports the child counts of a job without children as null. Later releases report
// zeros.
bool are_no_children(const Json& then, const Json& now) {
    return then.is_null() && schema::print_json(now) == R"({"Pending":0,"Running":0,"Dead":0})";
}

// Release 0.2.0 wrongly lists a dispatched job as parameterized.
bool is_corrected_flag(const Json& row, const std::string& name, const Json& value) {
    return name == "ParameterizedJob" && value.boolean() != nullptr &&
           text(row, {"ID"}).contains("/dispatch-");
}

// Since release 0.4.0, the built-in namespace and node pools have Nomad's descriptions.
bool is_built_in_description(const Json& row, const std::string& name) {
    const std::string of = text(row, {"Name"});
    return name == "Description" && (of == "default" || of == "all");
}

// Since release 0.4.0, the API adds these members to nodes, namespaces and node pools. They hold no
// data.
bool is_derived(const Json& row, const std::string& name, const Json& value) {
    if (name == "IdentitySigningKeyID") return text(row, {"IdentitySigningKeyID"}).empty();
    if (row.find("Quota") == nullptr && row.find("SchedulerConfiguration") == nullptr) return false;
    return name == "Hash" || (name.ends_with("Configuration") && value.is_null()) ||
           (name == "NodeIdentityTTL" && text(row, {"NodeIdentityTTL"}).empty());
}

std::string first_difference(const Json& then, const Json& now) {
    if (const auto* members = then.object()) {
        for (const auto& [name, value] : *members) {
            const Json* const found = now.object() == nullptr ? nullptr : now.find(name);
            // Releases before 0.4.0 lack this field, which is null until the upgrade is finalized.
            if (found == nullptr && name == "PlanAnnotations" && value.is_null()) continue;
            if (found == nullptr && is_derived(then, name, value)) continue;
            if (found == nullptr) return name + " is gone";
            if (name == "Children" &&
                (are_no_children(value, *found) || are_no_children(*found, value)))
                continue;
            if (is_built_in_description(then, name) && found->text() != nullptr) continue;
            if (is_corrected_flag(then, name, value) && is_corrected_flag(now, name, *found))
                continue;
            if (const auto inside = first_difference(value, *found); !inside.empty()) {
                return name + ": " + inside;
            }
        }
        return {};
    }
    const auto* elements = then.array();
    if (elements != nullptr && now.array() != nullptr && elements->size() == now.array()->size()) {
        for (std::size_t i = 0; i < elements->size(); ++i) {
            const auto inside = first_difference((*elements)[i], (*now.array())[i]);
            if (!inside.empty()) return std::to_string(i) + ": " + inside;
        }
        return {};
    }
    const std::string was = schema::print_json(then), is = schema::print_json(now);
    return was == is ? "" : "was " + was + " and is " + is;
}

}  // namespace

Json contents(Agents& agents) {
    Json all = Json::Object{};
    const auto add = [&](const std::string& path) -> const Json& {
        auto answer = agents.get(path);
        EXPECT_TRUE(answer) << path;
        all.set(path, answer ? std::move(*answer) : Json{});
        return *all.find(path);
    };
    for (const char* path :
         {"/v1/namespaces", "/v1/node/pools", "/v1/operator/scheduler/configuration",
          "/v1/scaling/policies", "/v1/deployments?namespace=*", "/v1/evaluations?namespace=*"}) {
        (void)add(path);
    }
    // needs feature level 3
    if (agents.get("/v1/operator/keyring/keys")) (void)add("/v1/operator/keyring/keys");
    const Json variables = add("/v1/vars");
    for (const Json& variable : items(variables)) (void)add("/v1/var/" + text(variable, {"Path"}));
    const Json jobs = add("/v1/jobs?namespace=*");
    for (const Json& job : items(jobs)) {
        const std::string path = "/v1/job/" + text(job, {"ID"});
        for (const char* part : {"", "/versions", "/summary", "/allocations"}) {
            (void)add(path + part);
        }
    }
    return all;
}

std::string difference(Json then, Json now) {
    remove_periodic_launches(then);
    remove_periodic_launches(now);
    return first_difference(then, now);
}

}  // namespace drover::agent::releases
