// Checks that Permissions and the reference model (spoken.hpp) agree on random policies.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "engine/policy/permissions.hpp"
#include "engine/policy/vocabulary.hpp"
#include "tests/engine/acl/spoken.hpp"

namespace drover::acl::testing {
namespace {

// Few letters and short names make rules overlap and patterns tie.
std::string any_text(const std::string& letters, std::size_t size_max) {
    const auto size = *rc::gen::inRange<std::size_t>(1, size_max + 1);
    return *rc::gen::container<std::string>(size, rc::gen::elementOf(letters));
}
std::string any_name() { return any_text("ab", 4); }
std::string any_pattern() { return any_text("ab*", 4); }

std::string any_path(bool pattern) {
    const std::string star = pattern ? "*" : "";
    switch (*rc::gen::inRange(0, 4)) {
        case 0:
            return "nomad/jobs" + *rc::gen::element<std::string>("", "/a", "/a/b", "/a/b/a", "/b") +
                   star;
        default:
            return any_text("ab" + star, 1) + any_text("ab/" + star, 3);
    }
}

template <class Capability>
std::string any_word() {
    return std::string{(*rc::gen::elementOf(std::vector<Word<Capability>>{
                            vocabulary<Capability>().capabilities.begin(),
                            vocabulary<Capability>().capabilities.end()}))
                           .text};
}

// `deny` is made rare, or it would override most other capabilities.
template <class Capability>
Words any_words() {
    Words words;
    for (int i = *rc::gen::inRange(0, 4); i > 0; --i) words.insert(any_word<Capability>());
    if (*rc::gen::inRange(0, 3) != 0) words.erase("deny");
    return words;
}

SpokenRule any_rule() {
    SpokenRule rule;
    rule.name = any_pattern();
    switch (*rc::gen::inRange(0, 6)) {
        case 0:
            rule.block = "node_pool";
            rule.capabilities = any_words<NodePoolCapability>();
            rule.policy = *rc::gen::element<std::string>("", "read", "write", "deny");
            break;
        case 1:
            rule.block = "host_volume";
            rule.capabilities = any_words<HostVolumeCapability>();
            rule.policy = *rc::gen::element<std::string>("", "read", "write", "deny");
            break;
        default:
            rule.block = "namespace";
            rule.capabilities = any_words<NamespaceCapability>();
            rule.policy = *rc::gen::element<std::string>("", "", "read", "write", "scale", "deny");
            for (int i = *rc::gen::inRange(0, 4); i > 0; --i) {
                rule.variables.emplace_back(any_path(true), any_words<VariableCapability>());
            }
    }
    return rule;
}

SpokenPolicy any_policy() {
    SpokenPolicy policy;
    for (int i = *rc::gen::inRange(0, 5); i > 0; --i) policy.rules.push_back(any_rule());
    for (const std::string scope : {"agent", "node", "operator", "quota", "plugin"}) {
        const std::string level =
            *rc::gen::element<std::string>("", "", "", "read", "write", "list", "deny");
        if (!level.empty() && (level != "list" || scope == "plugin")) policy.scopes[scope] = level;
    }
    return policy;
}

Policy parsed(const SpokenPolicy& spoken) {
    const bool empty = spoken.rules.empty() && spoken.scopes.empty();
    const auto language = empty ? Language::hcl : *rc::gen::element(Language::hcl, Language::json);
    const std::string text = text_of(spoken, language);
    auto policy = parse_policy(text);
    if (!policy) RC_FAIL(policy.error().message + "\n" + text);
    return std::move(*policy);
}

template <class Capability>
Capability meaning_of(const std::string& word) {
    return std::ranges::find(vocabulary<Capability>().capabilities, word, &Word<Capability>::text)
        ->meaning;
}

RC_GTEST_PROP(Twin, agrees_on_every_check, ()) {
    std::vector<SpokenPolicy> spoken;
    std::vector<Policy> policies;
    for (int i = *rc::gen::inRange(0, 4); i > 0; --i) {
        spoken.push_back(any_policy());
        policies.push_back(parsed(spoken.back()));
    }
    std::optional<Labels> labels;
    std::optional<Workload> workload;
    if (*rc::gen::arbitrary<bool>()) {
        labels = Labels{any_name(), any_text("ab", 1), any_text("ab", 1), any_text("ab", 1)};
        workload = Workload{(*labels)[0], (*labels)[1], (*labels)[2], (*labels)[3]};
    }
    const Twin twin{spoken, labels};
    const Permissions permissions{policies, workload};

    for (int i = 0; i < 4; ++i) {
        const std::string name = any_name(), path = any_path(false);
        const std::string space = labels && i % 2 == 0 ? labels->front() : name;
        RC_LOG() << "asked about " << name << ", " << space << " " << path << std::endl;
        if (const auto word = any_word<NamespaceCapability>(); word != "deny") {
            const auto capability = meaning_of<NamespaceCapability>(word);
            RC_ASSERT(permissions.allows(name, capability) == twin.allows("namespace", name, word));
            RC_ASSERT(permissions.allows_somewhere(capability) == twin.allows_somewhere(word));
        }
        if (const auto word = any_word<VariableCapability>(); word != "deny") {
            RC_ASSERT(
                permissions.allows_variable(space, path, meaning_of<VariableCapability>(word)) ==
                twin.allows_variable(space, path, word));
        }
        if (const auto word = any_word<NodePoolCapability>(); word != "deny") {
            RC_ASSERT(permissions.allows_node_pool(name, meaning_of<NodePoolCapability>(word)) ==
                      twin.allows("node_pool", name, word));
        }
        if (const auto word = any_word<HostVolumeCapability>(); word != "deny") {
            RC_ASSERT(
                permissions.allows_host_volume(name, meaning_of<HostVolumeCapability>(word)) ==
                twin.allows("host_volume", name, word));
        }
    }
    const std::vector<std::string> scopes{"agent", "node", "operator", "quota", "plugin"};
    for (std::size_t i = 0; i < scopes.size(); ++i) {
        const auto scope = static_cast<Scope>(i);
        RC_ASSERT(permissions.may_list(scope) == twin.may(scopes[i], "list"));
        RC_ASSERT(permissions.may_read(scope) == twin.may(scopes[i], "read"));
        RC_ASSERT(permissions.may_write(scope) == twin.may(scopes[i], "write"));
    }
}

// Uses so few namespaces and paths that most checks hit an exact rule, some globs, and the
// workload's implicit access.
RC_GTEST_PROP(Twin, agrees_on_variables, ()) {
    const auto spaces = rc::gen::elementOf(Labels{"a", "b", "ab"});
    const auto paths = rc::gen::elementOf(
        Labels{"nomad/jobs", "nomad/jobs/a", "nomad/jobs/a/b", "nomad/jobs/a/b/a", "ab", "abb"});
    const auto space_patterns = rc::gen::elementOf(Labels{"a", "b", "ab", "a*", "*b", "*"});
    const auto path_patterns = rc::gen::elementOf(
        Labels{"nomad/jobs", "nomad/jobs/a", "nomad/jobs/a/b", "nomad/jobs/a/b/a", "ab", "abb",
               "nomad/*", "nomad/jobs/*/b", "a*", "*b", "*"});
    std::vector<SpokenPolicy> spoken(2);
    std::vector<Policy> policies;
    for (SpokenPolicy& policy : spoken) {
        for (int i = *rc::gen::inRange(1, 4); i > 0; --i) {
            SpokenRule& rule = policy.rules.emplace_back(SpokenRule{"namespace", *space_patterns});
            if (*rc::gen::inRange(0, 8) == 7) rule.policy = "deny";
            for (int j = *rc::gen::inRange(1, 4); j > 0; --j) {
                rule.variables.emplace_back(*path_patterns, any_words<VariableCapability>());
            }
        }
        policies.push_back(parsed(policy));
    }
    const Labels labels{*spaces, "a", "b", *rc::gen::elementOf(Labels{"a", "b"})};
    const Twin twin{spoken, labels};
    const Permissions permissions{policies, Workload{labels[0], labels[1], labels[2], labels[3]}};
    for (int i = 0; i < 8; ++i) {
        const std::string space = *spaces, path = *paths, word = any_word<VariableCapability>();
        if (word == "deny") continue;
        RC_LOG() << "asked about " << word << " " << space << " " << path << std::endl;
        RC_ASSERT(permissions.allows_variable(space, path, meaning_of<VariableCapability>(word)) ==
                  twin.allows_variable(space, path, word));
    }
}

// A policy applies to a workload only if it is attached to its namespace, job, group or task.
RC_GTEST_PROP(Twin, attaches_policies_to_the_same_workloads, ()) {
    const auto any_labels = [](const std::string& least) {
        Labels labels;
        for (int i = 0; i < 4; ++i) {
            labels.push_back(*rc::gen::elementOf(Labels{least, "a", "ab"}));
        }
        return labels;
    };
    const Labels workload = any_labels("b"), wanted = any_labels("");
    std::set<Labels> places;
    for (std::size_t size = 1; size <= 4; ++size) {
        Labels place{workload.begin(), workload.begin() + static_cast<long>(size)};
        place.resize(4);
        places.insert(place);
    }
    const bool attached = is_attached({wanted[0], wanted[1], wanted[2], wanted[3]},
                                      {workload[0], workload[1], workload[2], workload[3]});
    RC_ASSERT(attached == places.contains(wanted));
}

}  // namespace
}  // namespace drover::acl::testing
