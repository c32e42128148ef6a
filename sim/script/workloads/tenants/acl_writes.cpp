// Draws policies, roles and tokens. See drawn_requests.hpp.
#include "sim/script/workloads/tenants/drawn_requests.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view capabilities_in_namespaces =
    "list-jobs parse-job read-job submit-job dispatch-job read-logs read-fs alloc-exec "
    "alloc-node-exec alloc-lifecycle register-job revert-job deregister-job purge-job "
    "evaluate-job plan-job tag-job-version stable-job force-periodic-job fail-deployment "
    "pause-deployment promote-deployment unblock-deployment set-alloc-health-deployment "
    "gc-allocation pause-allocation delete-service-registration list-scaling-policies "
    "read-scaling-policy read-job-scaling scale-job csi-register-plugin csi-write-volume "
    "csi-read-volume csi-list-volume csi-mount-volume host-volume-create host-volume-register "
    "host-volume-read host-volume-write host-volume-delete";
constexpr std::string_view capabilities_of_operators =
    "snapshot-save keyring-read keyring-rotate keyring-delete";
constexpr std::string_view tenant_policies = "tenant-1 tenant-2 tenant-3 anonymous";

struct PolicyBlock {
    std::string_view name;
    std::uint64_t count_max;
    std::string_view labels, levels, capabilities;
};

constexpr PolicyBlock path_block{"path", 3,
                                 "* * app* app/* */db a*b app/db ops/* nomad/* nomad/jobs", "",
                                 "list read write destroy"};
constexpr PolicyBlock policy_blocks[]{
    {"namespace", 3, "* * * default default default* d* *t *e*a* team* team-* team-a *-b",
     "read write scale", capabilities_in_namespaces},
    {"node_pool", 2, "* * pool-* pool-a *-b default", "read write", "read write delete"},
    {"host_volume", 2, "* disk-* disk-a *-b", "read write", "mount-readonly mount-readwrite"},
    {"operator", 1, "", "read write", capabilities_of_operators},
    {"node", 1, "", "read write", ""},
    {"agent", 1, "", "read write", ""},
    {"plugin", 1, "", "list read write", ""},
};

constexpr std::array wrong_rules{
    R"(unknown { policy = "read" })",
    R"(node { policy = "unknown" })",
    R"(node_pool "a" { unknown = "read" })",
    R"(namespace "a" { unknown = "read" })",
    R"(namespace "a" { capabilities = ["unknown"] })",
};

std::string draw_grants(const Chooser& choose, const PolicyBlock& block) {
    const bool has_level =
        !block.levels.empty() && (block.capabilities.empty() || choose.percent(40));
    std::string text;
    if (has_level)
        text = "policy = \"" + choose.word(choose.percent(15) ? "deny" : block.levels) + "\"\n";
    if (block.capabilities.empty() || (has_level && choose.percent(70))) return text;
    text +=
        "capabilities = [\"" + choose.word(choose.percent(8) ? "deny" : block.capabilities) + "\"";
    for (const std::string_view one : model::access::words_of(block.capabilities)) {
        if (choose.percent(25)) text += ", \"" + std::string{one} + "\"";
    }
    return text + "]\n";
}

std::string draw_blocks(const Chooser& choose, const PolicyBlock& block) {
    std::string text;
    for (auto left = choose.prng.between(block.count_max / 3, block.count_max); left > 0; --left) {
        text += block.name;
        if (!block.labels.empty()) text += " \"" + choose.word(block.labels) + "\"";
        text += " {\n" + draw_grants(choose, block);
        if (block.name == "namespace" && choose.percent(70))
            text += "variables {\n" + draw_blocks(choose, path_block) + "}\n";
        text += "}\n";
    }
    return text;
}

void draw_policy(const Chooser& choose, schema::AclPolicy& policy) {
    policy.set_name(choose.name(tenant_policies));
    for (const PolicyBlock& block : policy_blocks)
        *policy.mutable_rules() += draw_blocks(choose, block);
    if (choose.percent(6))
        *policy.mutable_rules() += wrong_rules[choose.prng.below(wrong_rules.size())];
    const auto& allocation = choose.object<schema::Allocation>("allocations");
    if (allocation.id().empty() || choose.percent(40)) return;
    const auto mostly = [&](const std::string& own) { return choose.percent(85) ? own : "other"; };
    const std::uint64_t depth = choose.prng.below(4);
    schema::JobAcl& to = *policy.mutable_job_acl();
    to.set_namespace_(mostly(allocation.namespace_()));
    if (depth > 0)
        to.set_job_id(mostly(allocation.job_id().substr(0, allocation.job_id().find('/'))));
    if (depth > 1) to.set_group(mostly(allocation.task_group()));
    if (depth > 2) to.set_task(mostly("app"));
}

void draw_role(const Chooser& choose, schema::AclRole& role) {
    if (!choose.store.rows("acl_roles").empty() && choose.percent(60))
        role.set_id(choose.id_in("acl_roles"));
    role.set_name(choose.name("role-1 role-2"));
    role.add_policies()->set_name(choose.word("tenant-1 tenant-2"));
    if (choose.percent(30)) role.add_policies()->set_name("tenant-3");
}

// The tokens of other clients are left alone.
std::string draw_own_accessor(const Chooser& choose) {
    const auto& token = choose.object<schema::AclToken>("acl_tokens");
    return token.name() == "tenant" ? token.accessor_id() : choose.new_id().raw();
}

void draw_token(const Chooser& choose, schema::AclToken& token) {
    const bool is_update = choose.store.rows("acl_tokens").size() > 2 && choose.percent(50);
    if (is_update) token.set_accessor_id(draw_own_accessor(choose));
    token.set_name("tenant");
    token.set_global(choose.percent(15));
    if (choose.percent(30)) {
        const std::chrono::seconds ttl{choose.around(choose.percent(75) ? 60 : 24 * 3600)};
        token.set_expiration_ttl(Duration{ttl}.count());
    }
    token.set_type(choose.percent(10) ? "management" : "client");
    if (choose.percent(token.type() == "management" ? 80 : 4)) return;
    if (!choose.store.rows("acl_roles").empty() && choose.percent(60))
        token.add_roles()->set_id(choose.id_in("acl_roles"));
    if (token.roles().empty()) token.add_policies(choose.word("tenant-1 tenant-2"));
    if (choose.percent(50)) token.add_policies(choose.word("tenant-3 anonymous"));
}

void draw_acl_removal(const Chooser& choose, schema::AclChange& change) {
    if (choose.percent(50)) return change.set_remove_token(draw_own_accessor(choose));
    if (choose.percent(50)) return change.set_remove_role(choose.id_in("acl_roles"));
    change.set_remove_policy(choose.word(tenant_policies));
}

// The engine only stores a method. It never contacts the provider.
void draw_assertion(const Chooser& choose, schema::OidcClientAssertion& assertion) {
    assertion.set_key_source(
        choose.word("nomad nomad private_key private_key client_secret unknown"));
    if (choose.percent(40)) assertion.set_key_algorithm(choose.word("RS256 HS256"));
    if (choose.percent(20)) assertion.add_extra_headers()->set_key(choose.word("kid team"));
    if (!choose.percent(assertion.key_source() == "private_key" ? 95 : 10)) return;
    auto& key = *assertion.mutable_private_key();
    key.set_pem_key_file(choose.word("/key.pem /key.pem key.pem"));
    if (choose.percent(50)) key.set_key_id("one");
    if (choose.percent(50)) key.set_pem_cert_file("/cert.pem");
}

void draw_auth_method(const Chooser& choose, schema::AclAuthMethod& method) {
    const auto mostly = [&](std::string_view words) {
        return choose.word(choose.percent(92) ? words : "unknown");
    };
    method.set_name(choose.name("staff robots"));
    method.set_type(mostly("JWT OIDC"));
    method.set_token_locality(mostly("local global"));
    method.set_token_name_format("${auth_method_name}");
    method.set_is_default(choose.percent(60));
    method.set_max_token_ttl(Duration{std::chrono::seconds{choose.percent(90) ? 60 : 59}}.count());
    method.mutable_config()->set_oidc_discovery_url(mostly("https://login.example"));
    if (choose.percent(85)) method.mutable_config()->set_oidc_client_id("drover");
    if (method.type() == "OIDC" && choose.percent(60))
        draw_assertion(choose, *method.mutable_config()->mutable_oidc_client_assertion());
}

void draw_login_setup(const Chooser& choose, schema::AclChange& change) {
    const auto* const method = choose.row("auth_methods");
    if (method == nullptr || choose.percent(25))
        return draw_auth_method(choose, *change.mutable_put_auth_method());
    if (choose.percent(25)) return change.set_remove_auth_method(method->id);
    if (choose.percent(20)) return change.set_remove_binding_rule(choose.id_in("binding_rules"));
    schema::AclBindingRule& rule = *change.mutable_put_binding_rule();
    rule.set_auth_method(choose.percent(85) ? method->id : "unknown");
    rule.set_bind_type(choose.word("role role policy policy management unknown"));
    if (choose.percent(75)) rule.set_bind_name(choose.word("ops team-${value.team}"));
    if (choose.percent(50))
        rule.set_selector(choose.word("value.team list.groups unknown") + " is empty");
}

void draw_login(const Chooser& choose, schema::Request& request) {
    schema::AclChange& change = *request.mutable_change_acl();
    const auto& one_time = choose.object<schema::OneTimeToken>("one_time_tokens");
    if (choose.percent(25)) {
        change.mutable_bootstrap();
        request.mutable_authentication()->mutable_vouched()->set_bootstrap_reset_index(
            choose.around(choose.object<schema::AclBootstrap>("acl_bootstrap").modify_index()));
    } else if (!one_time.accessor_id().empty() && choose.percent(60)) {
        change.mutable_exchange_one_time_token()->set_one_time_secret_id(
            one_time.one_time_secret_id());
    } else {
        change.mutable_put_one_time_token();
        request.mutable_authentication()->set_token(
            choose.object<schema::AclToken>("acl_tokens").secret_id());
    }
}

}  // namespace

std::string draw_capability(const Chooser& choose) {
    if (choose.percent(80)) return choose.word(capabilities_in_namespaces);
    if (choose.percent(30)) return choose.word(capabilities_of_operators);
    return choose.word(
        "known management take-data agent:read agent:write node:read node:write "
        "operator:read operator:write plugin:read");
}

schema::Request draw_acl_write(const Chooser& choose) {
    schema::Request request;
    schema::AclChange& change = *request.mutable_change_acl();
    if (choose.percent(choose.store.rows("acl_policies").size() < 3 ? 65 : 35)) {
        draw_policy(choose, *change.mutable_put_policy());
    } else if (choose.percent(choose.store.rows("acl_tokens").size() < 2 ? 75 : 35)) {
        draw_token(choose, *change.mutable_put_token());
    } else if (choose.percent(35)) {
        draw_role(choose, *change.mutable_put_role());
    } else if (choose.percent(30)) {
        draw_login_setup(choose, change);
    } else if (choose.percent(45)) {
        draw_acl_removal(choose, change);
    } else {
        draw_login(choose, request);
    }
    return request;
}

std::string draw_task_path(const Chooser& choose) {
    const auto& allocation = choose.object<schema::Allocation>("allocations");
    const std::string job = allocation.job_id().substr(0, allocation.job_id().find('/'));
    std::string path = "nomad/jobs";
    for (const std::string& part :
         {job, allocation.task_group(), std::string{"app"}, std::string{"more"}}) {
        if (part.empty() || choose.percent(25)) break;
        path += "/" + part + (choose.percent(10) ? "x" : "");
    }
    return path;
}

}  // namespace drover::sim
