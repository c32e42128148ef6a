// Tests what merged policies allow, with one case for each rule of nomad-semantics 6.2 and for each
// published security advisory about policy matching.
#include "engine/policy/permissions.hpp"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <vector>

namespace drover::acl {
namespace {

using enum NamespaceCapability;
using Variable = VariableCapability;

Permissions with(std::initializer_list<std::string> texts, std::optional<Workload> workload = {}) {
    std::vector<Policy> policies;
    for (const std::string& text : texts) {
        const auto policy = parse_policy(text);
        EXPECT_TRUE(policy) << policy.error().message;
        if (policy) policies.push_back(*policy);
    }
    return Permissions{policies, std::move(workload)};
}

struct Coarse {
    std::string policy;
    std::vector<NamespaceCapability> allowed;
    std::vector<NamespaceCapability> not_allowed;
};

TEST(Permissions, coarse_policies_stand_for_capabilities) {
    const std::vector<Coarse> rows{
        {"read",
         {list_jobs, parse_job, read_job, csi_list_volume, csi_read_volume, read_job_scaling,
          list_scaling_policies, read_scaling_policy, host_volume_read},
         {submit_job, read_logs, read_fs, scale_job, dispatch_job, host_volume_create}},
        {"scale",
         {list_scaling_policies, read_scaling_policy, read_job_scaling, scale_job, read_job,
          submit_recommendation},
         {list_jobs, submit_job, parse_job}},
        {"write",
         {list_jobs, read_job, scale_job, submit_job, dispatch_job, read_logs, read_fs, alloc_exec,
          alloc_lifecycle, csi_mount_volume, csi_write_volume, submit_recommendation,
          host_volume_create, host_volume_read},
         {alloc_node_exec, csi_register_plugin, sentinel_override, host_volume_register,
          host_volume_write, host_volume_delete}},
        {"deny", {}, {list_jobs, read_job, submit_job, deny}},
    };
    for (const auto& row : rows) {
        const Permissions permissions =
            with({"namespace \"a\" { policy = \"" + row.policy + "\" }"});
        for (const auto one : row.allowed) {
            EXPECT_TRUE(permissions.allows("a", one)) << row.policy << " " << static_cast<int>(one);
        }
        for (const auto one : row.not_allowed) {
            EXPECT_FALSE(permissions.allows("a", one))
                << row.policy << " " << static_cast<int>(one);
        }
    }
}

struct Implied {
    std::string word;
    std::vector<NamespaceCapability> brings;
    std::vector<NamespaceCapability> does_not_bring;
};

TEST(Permissions, capabilities_imply_others) {
    const std::vector<Implied> rows{
        {"submit-job",
         {register_job,       revert_job,
          deregister_job,     purge_job,
          evaluate_job,       plan_job,
          tag_job_version,    stable_job,
          fail_deployment,    pause_deployment,
          promote_deployment, unblock_deployment,
          cancel_deployment,  set_alloc_health_deployment,
          gc_allocation,      pause_allocation,
          force_periodic_job, delete_service_registration,
          parse_job,          scale_job},
         {read_job, alloc_lifecycle, dispatch_job}},
        {"dispatch-job", {force_periodic_job}, {submit_job}},
        {"purge-job", {deregister_job}, {submit_job}},
        {"deregister-job", {}, {purge_job}},
        {"promote-deployment", {promote_deployment}, {fail_deployment, submit_job}},
        {"read-fs", {read_logs}, {}},
        {"read-logs", {}, {read_fs}},
        {"read-job", {read_job_scaling, csi_read_volume, csi_list_volume}, {list_scaling_policies}},
        {"host-volume-write",
         {host_volume_register, host_volume_create, host_volume_delete, host_volume_read},
         {}},
        {"host-volume-register", {host_volume_create, host_volume_read}, {host_volume_delete}},
        {"host-volume-create", {host_volume_read}, {host_volume_register}},
    };
    for (const auto& row : rows) {
        const Permissions permissions =
            with({"namespace \"a\" { capabilities = [\"" + row.word + "\"] }"});
        for (const auto one : row.brings) {
            EXPECT_TRUE(permissions.allows("a", one)) << row.word << " " << static_cast<int>(one);
        }
        for (const auto one : row.does_not_bring) {
            EXPECT_FALSE(permissions.allows("a", one)) << row.word << " " << static_cast<int>(one);
        }
    }
}

TEST(Permissions, implications_apply_after_merging) {
    const std::string lists = "namespace \"a\" { capabilities = [\"list-jobs\"] }";
    const std::string reads = "namespace \"a\" { capabilities = [\"read-job\"] }";
    EXPECT_FALSE(with({lists}).allows("a", list_scaling_policies));
    EXPECT_FALSE(with({reads}).allows("a", list_scaling_policies));
    EXPECT_TRUE(with({lists, reads}).allows("a", list_scaling_policies));
}

struct Choice {
    std::string why;
    std::vector<std::string> patterns;  // each pattern's rule grants a different capability
    std::string name;
    int chosen;  // index of the winning pattern, or -1
};

TEST(Permissions, one_rule_decides_about_a_name) {
    const std::vector<Choice> rows{
        {"the exact name comes first", {"*", "prod-*", "prod-api"}, "prod-api", 2},
        {"the closest pattern comes next", {"*", "prod-*", "prod-api"}, "prod-web", 1},
        {"any pattern will do if no other matches", {"*", "prod-*"}, "dev", 0},
        {"nothing matches", {"prod-*", "*-api"}, "dev", -1},
        {"a name is no beginning", {"prod"}, "prod-web", -1},
        {"stars stand for nothing, too", {"prod*"}, "prod", 0},
        {"what counts is the letters, not where they stand", {"*-web", "*"}, "production-web", 0},
        {"stars do not count", {"p*-*", "*rod-*"}, "prod-a", 1},
        {"a pattern can have parts in the middle", {"a*b*c"}, "a-b-b-c", 0},
        {"in their order", {"a*b*c"}, "a-c-b", -1},
        {"without sharing letters", {"ab*ba"}, "aba", -1},
        {"of equally close ones the last of all names counts", {"web-*", "*-api"}, "web-api", 0},
    };
    const std::vector<std::string> words{"read-logs", "alloc-exec", "alloc-lifecycle"};
    const std::vector<NamespaceCapability> capabilities{read_logs, alloc_exec, alloc_lifecycle};
    for (const auto& row : rows) {
        std::string text;
        for (std::size_t i = 0; i < row.patterns.size(); ++i) {
            text +=
                "namespace \"" + row.patterns[i] + "\" { capabilities = [\"" + words[i] + "\"] }\n";
        }
        const Permissions permissions = with({text});
        for (int i = 0; i < 3; ++i) {
            EXPECT_EQ(permissions.allows(row.name, capabilities[static_cast<std::size_t>(i)]),
                      i == row.chosen)
                << row.why << ", rule " << i;
        }
    }
}

TEST(Permissions, rules_of_one_name_are_joined_and_denial_wins) {
    const std::string reads = "namespace \"a*\" { policy = \"read\" }";
    const std::string submits = "namespace \"a*\" { capabilities = [\"submit-job\"] }";
    const std::string denies = "namespace \"a*\" { capabilities = [\"deny\"] }";
    const Permissions both = with({reads, submits});
    EXPECT_TRUE(both.allows("ab", read_job));
    EXPECT_TRUE(both.allows("ab", submit_job));
    for (const Permissions& denied :
         {with({reads, denies, submits}), with({denies, reads}), with({reads + "\n" + denies})}) {
        EXPECT_FALSE(denied.allows("ab", read_job));
        EXPECT_FALSE(denied.allows("ab", submit_job));
        EXPECT_FALSE(denied.allows_anything_in("ab"));
        EXPECT_FALSE(denied.allows_somewhere(read_job));
    }
}

TEST(Permissions, a_denial_elsewhere_does_not_count) {
    const Permissions permissions = with(
        {"namespace \"*\" { policy = \"deny\" }", "namespace \"prod-*\" { policy = \"read\" }"});
    EXPECT_TRUE(permissions.allows("prod-web", read_job));
    EXPECT_FALSE(permissions.allows("dev", read_job));
    EXPECT_TRUE(permissions.allows_somewhere(read_job));
}

TEST(Permissions, the_wildcard_namespace_has_its_own_check) {
    const Permissions permissions = with({"namespace \"a\" { policy = \"read\" }"});
    EXPECT_TRUE(permissions.allows_somewhere(list_jobs));
    EXPECT_FALSE(permissions.allows_somewhere(submit_job));
    EXPECT_FALSE(permissions.allows("*", list_jobs));  // "*" is not a namespace
    EXPECT_FALSE(permissions.allows("", list_jobs));
}

TEST(Permissions, any_capability_makes_a_namespace_visible) {
    const Permissions permissions =
        with({"namespace \"a\" { capabilities = [\"alloc-exec\"] }\nnamespace \"b\" {}"});
    EXPECT_TRUE(permissions.allows_anything_in("a"));
    EXPECT_FALSE(permissions.allows_anything_in("b"));
    EXPECT_FALSE(permissions.allows_anything_in("c"));
}

struct Levels {
    std::vector<std::string> policies;
    bool list, read, write;
};

TEST(Permissions, the_greatest_level_of_a_scope_counts) {
    const std::vector<Levels> rows{
        {{}, false, false, false},
        {{"list"}, true, false, false},
        {{"read", "list"}, true, true, false},
        {{"read", "write", "list"}, true, true, true},
        {{"write", "deny", "read"}, false, false, false},
    };
    for (const auto& row : rows) {
        std::vector<Policy> policies;
        for (const std::string& level : row.policies) {
            policies.push_back(parse_policy("plugin { policy = \"" + level + "\" }").value());
        }
        const Permissions permissions{policies};
        EXPECT_EQ(permissions.may_list(Scope::plugin), row.list);
        EXPECT_EQ(permissions.may_read(Scope::plugin), row.read);
        EXPECT_EQ(permissions.may_write(Scope::plugin), row.write);
        EXPECT_FALSE(permissions.may_list(Scope::agent));
    }
}

TEST(Permissions, operators_have_levels_and_capabilities) {
    const Permissions reads = with({"operator { policy = \"read\" }"});
    EXPECT_TRUE(reads.may_read(Scope::operator_));
    EXPECT_FALSE(reads.may_write(Scope::operator_));
    EXPECT_TRUE(reads.allows_operator(OperatorCapability::license_read));
    EXPECT_FALSE(reads.allows_operator(OperatorCapability::snapshot_save));
    const Permissions writes = with({"operator { policy = \"write\" }"});
    for (const auto one : {OperatorCapability::snapshot_save, OperatorCapability::license_read,
                           OperatorCapability::keyring_read, OperatorCapability::keyring_rotate,
                           OperatorCapability::keyring_delete}) {
        EXPECT_TRUE(writes.allows_operator(one));
    }
    const Permissions saves = with({"operator { capabilities = [\"snapshot-save\"] }"});
    EXPECT_TRUE(saves.allows_operator(OperatorCapability::snapshot_save));
    EXPECT_FALSE(saves.may_read(Scope::operator_));
    const Permissions denied =
        with({"operator { policy = \"write\" }", "operator { capabilities = [\"deny\"] }"});
    EXPECT_FALSE(denied.may_read(Scope::operator_));
    EXPECT_FALSE(denied.allows_operator(OperatorCapability::snapshot_save));
}

TEST(Permissions, pools_and_volumes_are_found_like_namespaces) {
    const Permissions permissions = with({R"(
node_pool "gpu-*" { policy = "write" }
node_pool "gpu-old" { policy = "read" }
host_volume "*" { policy = "write" }
host_volume "prod-*" { policy = "deny" }
host_volume "prod-certificates" { policy = "read" }
)"});
    EXPECT_TRUE(permissions.allows_node_pool("gpu-new", NodePoolCapability::remove));
    EXPECT_TRUE(permissions.allows_node_pool("gpu-old", NodePoolCapability::read));
    EXPECT_FALSE(permissions.allows_node_pool("gpu-old", NodePoolCapability::write));
    EXPECT_FALSE(permissions.allows_node_pool("default", NodePoolCapability::read));
    using enum HostVolumeCapability;
    EXPECT_TRUE(permissions.allows_host_volume("scratch", mount_readwrite));
    EXPECT_FALSE(permissions.allows_host_volume("prod-data", mount_readonly));
    EXPECT_TRUE(permissions.allows_host_volume("prod-certificates", mount_readonly));
    EXPECT_FALSE(permissions.allows_host_volume("prod-certificates", mount_readwrite));
}

TEST(Permissions, variables_have_rules_by_namespace_and_path) {
    const Permissions permissions = with({R"(
namespace "dev" {
  variables {
    path "project/*" { capabilities = ["write", "destroy"] }
    path "system/*" { capabilities = ["read"] }
    path "system/root" { capabilities = ["deny"] }
  }
}
namespace "*" {
  policy = "write"
  variables { path "system/root/password" { capabilities = ["list"] } }
}
)"});
    const auto allows = [&](const char* space, const char* path, Variable one) {
        return permissions.allows_variable(space, path, one);
    };
    EXPECT_TRUE(allows("dev", "project/web", Variable::write));
    EXPECT_TRUE(allows("dev", "project/web", Variable::destroy));
    EXPECT_FALSE(allows("dev", "project/web", Variable::read)) << "write does not bring read";
    EXPECT_FALSE(allows("dev", "project/web", Variable::list));
    EXPECT_FALSE(allows("dev", "project", Variable::write)) << "the / is part of the pattern";
    EXPECT_TRUE(allows("dev", "system/mail", Variable::read));
    EXPECT_TRUE(allows("dev", "system/mail", Variable::list)) << "read brings list";
    EXPECT_FALSE(allows("dev", "system/root", Variable::list)) << "exactly this one is denied";
    EXPECT_TRUE(allows("prod", "system/root/password", Variable::list));
    EXPECT_FALSE(allows("prod", "system/mail", Variable::list))
        << "rights in a namespace are none on its variables";
    // The "*" namespace rule has 20 literal characters and the "dev" rule 10, so the first wins.
    EXPECT_FALSE(allows("dev", "system/root/password", Variable::read));
}

TEST(Permissions, denial_of_a_variable_wins_over_other_policies) {
    const std::string reads =
        R"(namespace "a" { variables { path "x" { capabilities = ["read"] } } })";
    const std::string denies =
        R"(namespace "a" { variables { path "x" { capabilities = ["deny"] } } })";
    EXPECT_FALSE(with({reads, denies}).allows_variable("a", "x", Variable::read));
    EXPECT_FALSE(with({denies, reads}).allows_variable("a", "x", Variable::read));
}

TEST(Permissions, denial_of_a_namespace_takes_away_its_variables) {
    const std::string everywhere = R"(namespace "*" {
      variables { path "*" { capabilities = ["read", "write", "destroy"] } }
    })";
    const std::string exactly =
        R"(namespace "b" { variables { path "x" { capabilities = ["read"] } } })";
    const Workload task{"b", "shop", "front", "web"};
    for (const std::string denial :
         {R"(namespace "b" { policy = "deny" })", R"(namespace "b" { capabilities = ["deny"] })",
          R"(namespace "b*" { policy = "deny" })"}) {
        const Permissions permissions = with({everywhere, denial}, task);
        for (const auto one :
             {Variable::list, Variable::read, Variable::write, Variable::destroy}) {
            EXPECT_FALSE(permissions.allows_variable("b", "x", one)) << denial;
            EXPECT_FALSE(permissions.allows_variable("b", "nomad/jobs/shop", one)) << denial;
            EXPECT_TRUE(permissions.allows_variable("a", "x", one)) << denial;
        }
    }
    EXPECT_FALSE(with({exactly, R"(namespace "b" { policy = "deny" })"})
                     .allows_variable("b", "x", Variable::read));
    EXPECT_TRUE(with({exactly, R"(namespace "*" { policy = "deny" })"})
                    .allows_variable("b", "x", Variable::read))
        << "the closer rule decides for the namespace";
}

TEST(Permissions, management_may_do_everything) {
    const Permissions all = Permissions::management();
    EXPECT_TRUE(all.is_management());
    EXPECT_TRUE(all.allows("a", sentinel_override));
    EXPECT_TRUE(all.allows_somewhere(submit_job));
    EXPECT_TRUE(all.allows_anything_in("a"));
    EXPECT_TRUE(all.allows_variable("a", "x", Variable::destroy));
    EXPECT_TRUE(all.allows_node_pool("a", NodePoolCapability::remove));
    EXPECT_TRUE(all.allows_host_volume("a", HostVolumeCapability::mount_readwrite));
    EXPECT_TRUE(all.allows_operator(OperatorCapability::keyring_delete));
    EXPECT_TRUE(all.may_write(Scope::operator_));
}

// ---- security advisories

const Workload web{"default", "shop", "front", "web"};

// CVE-2023-1299: an identity without policies had management access.
TEST(Advisory, a_workload_without_policies_reads_its_own_variables_and_nothing_else) {
    const Permissions permissions = with({}, web);
    EXPECT_FALSE(permissions.is_management());
    EXPECT_FALSE(permissions.allows_somewhere(list_jobs));
    EXPECT_FALSE(permissions.allows("default", read_job));
    EXPECT_FALSE(permissions.may_list(Scope::node));
    for (const char* path :
         {"nomad/jobs", "nomad/jobs/shop", "nomad/jobs/shop/front", "nomad/jobs/shop/front/web"}) {
        EXPECT_TRUE(permissions.allows_variable("default", path, Variable::read)) << path;
        EXPECT_TRUE(permissions.allows_variable("default", path, Variable::list)) << path;
        EXPECT_FALSE(permissions.allows_variable("default", path, Variable::write)) << path;
        EXPECT_FALSE(permissions.allows_variable("default", path, Variable::destroy)) << path;
        EXPECT_FALSE(permissions.allows_variable("other", path, Variable::read)) << path;
    }
    for (const char* path :
         {"nomad", "nomad/jobs/", "nomad/jobs/shop2", "nomad/jobs/sho", "nomad/jobs/shop/back",
          "nomad/jobs/shop/front/web/x", "nomad/jobs/shop/front/we", "nomad/jobsshop", "shop"}) {
        EXPECT_FALSE(permissions.allows_variable("default", path, Variable::list)) << path;
    }
}

TEST(Advisory, a_caller_without_policies_may_do_nothing) {
    const Permissions permissions = with({});
    EXPECT_FALSE(permissions.allows_somewhere(list_jobs));
    EXPECT_FALSE(permissions.allows_variable("default", "nomad/jobs", Variable::list));
}

// CVE-2023-1296: a policy could not deny a workload its own variables.
TEST(Advisory, a_workload_can_be_denied_its_own_variables) {
    const Permissions permissions = with({R"(namespace "default" {
                   variables { path "nomad/jobs/shop" { capabilities = ["deny"] } }
                 })"},
                                         web);
    EXPECT_FALSE(permissions.allows_variable("default", "nomad/jobs/shop", Variable::read));
    EXPECT_TRUE(permissions.allows_variable("default", "nomad/jobs/shop/front", Variable::read));
}

TEST(Advisory, a_pattern_does_not_take_away_what_every_workload_has) {
    const Permissions permissions =
        with({R"(namespace "*" { variables { path "*" { capabilities = ["write"] } } })"}, web);
    EXPECT_TRUE(permissions.allows_variable("default", "nomad/jobs/shop", Variable::read));
    EXPECT_FALSE(permissions.allows_variable("default", "nomad/jobs/shop", Variable::write));
    EXPECT_TRUE(permissions.allows_variable("default", "nomad/jobs/other", Variable::write));
}

// CVE-2023-3072 and CVE-2025-4922: policies applied to workloads whose names were empty, or only
// shared a prefix with the intended workload.
TEST(Advisory, policies_are_attached_by_whole_labels) {
    struct Row {
        const char* why;
        Attachment attachment;
        bool attached;
    };
    const std::vector<Row> rows{
        {"to the task", {"default", "shop", "front", "web"}, true},
        {"to its group", {"default", "shop", "front", ""}, true},
        {"to its job", {"default", "shop", "", ""}, true},
        {"to its namespace", {"default", "", "", ""}, true},
        {"to nobody", {"", "", "", ""}, false},
        {"to a namespace that begins so", {"def", "", "", ""}, false},
        {"to a job that begins so", {"default", "sho", "", ""}, false},
        {"to a longer job", {"default", "shop-2", "", ""}, false},
        {"to a job of another namespace", {"other", "shop", "", ""}, false},
        {"to another group", {"default", "shop", "back", ""}, false},
        {"to another task", {"default", "shop", "front", "we"}, false},
        {"to a job of no namespace", {"", "shop", "", ""}, false},
        {"to a group of no job", {"default", "", "front", ""}, false},
        {"to a task of no group", {"default", "shop", "", "web"}, false},
        {"to a pattern", {"*", "", "", ""}, false},
    };
    for (const auto& row : rows) {
        EXPECT_EQ(is_attached(row.attachment, web), row.attached) << row.why;
    }
    const Workload without_labels{"default", "", "", ""};
    EXPECT_FALSE(is_attached({"default", "shop", "", ""}, without_labels));
    EXPECT_FALSE(is_own_variable(without_labels, "default", "nomad/jobs/"));
    EXPECT_FALSE(is_own_variable(without_labels, "default", "nomad/jobs/shop"));
}

TEST(Advisory, an_attachment_must_name_its_enclosing_levels) {
    EXPECT_TRUE(check_attachment({"default", "shop", "front", "web"}));
    EXPECT_TRUE(check_attachment({"default", "", "", ""}));
    EXPECT_TRUE(check_attachment({}));
    EXPECT_EQ(check_attachment({"", "shop", "", ""}).error().message,
              "job \"shop\" is named without its namespace; name that too");
    EXPECT_EQ(check_attachment({"default", "", "front", ""}).error().message,
              "group \"front\" is named without its job; name that too");
    EXPECT_EQ(check_attachment({"default", "shop", "", "web"}).error().message,
              "task \"web\" is named without its group; name that too");
}

}  // namespace
}  // namespace drover::acl
