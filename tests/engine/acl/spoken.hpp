// A slow reference model of ACL policies. It tries rules one by one, as nomad-semantics 6.2
// describes, and was written independently of engine/policy so that the two can be compared.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace drover::acl::testing {

using Words = std::set<std::string>;
using Named = std::pair<std::string, Words>;  // a pattern and its rule's capabilities

struct SpokenRule {
    std::string block;  // namespace, node_pool or host_volume
    std::string name;
    std::string policy{};  // may be empty
    Words capabilities{};
    std::vector<Named> variables{};  // only in namespace rules
};

struct SpokenPolicy {
    std::vector<SpokenRule> rules;
    std::map<std::string, std::string> scopes;  // scope (such as agent) -> policy
};

enum class Language { hcl, json };
std::string text_of(const SpokenPolicy& policy, Language language);

// A workload's namespace, job, group and task.
using Labels = std::vector<std::string>;

class Twin {
public:
    Twin(std::vector<SpokenPolicy> policies, std::optional<Labels> workload)
        : policies_{std::move(policies)}, workload_{std::move(workload)} {}

    // Whether the rules of type `block` grant the capability `word` for `name`.
    [[nodiscard]] bool allows(const std::string& block, const std::string& name,
                              const std::string& word) const;
    [[nodiscard]] bool allows_somewhere(const std::string& word) const;
    [[nodiscard]] bool allows_variable(const std::string& space, const std::string& path,
                                       const std::string& word) const;
    // `wanted` is list, read or write.
    [[nodiscard]] bool may(const std::string& scope, const std::string& wanted) const;

private:
    [[nodiscard]] std::vector<Named> rules_of(const std::string& block) const;

    std::vector<SpokenPolicy> policies_;
    std::optional<Labels> workload_;
};

}  // namespace drover::acl::testing
