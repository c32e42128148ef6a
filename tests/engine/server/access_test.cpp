// Who may do what, at the engine's boundary: every kind of request with every kind of credential.
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "engine/schema/needs.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/sealed_secrets.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;
using schema::Request;

// One empty request of each kind that the schema has, with its name.
std::vector<std::pair<std::string, Request>> every_kind() {
    std::vector<std::pair<std::string, Request>> all;
    const auto add_each = [&all](const google::protobuf::OneofDescriptor& kinds, bool of_query) {
        for (int i = 0; i < kinds.field_count(); ++i) {
            const auto* const field = kinds.field(i);
            if (field->name() == "query" || field->name() == "host_call") continue;
            Request& request = all.emplace_back(field->name(), Request{}).second;
            google::protobuf::Message* holder = &request;
            if (of_query) holder = request.mutable_query();
            if (field->message_type() != nullptr) {
                holder->GetReflection()->MutableMessage(holder, field);
            } else {
                holder->GetReflection()->SetString(holder, field, "0123456789abcdef");
            }
        }
    };
    add_each(*Request::descriptor()->FindOneofByName("body"), false);
    add_each(*schema::Query::descriptor()->FindOneofByName("kind"), true);
    return all;
}

TEST(Needs, every_kind_of_request_declares_its_permission) {
    for (const auto* kinds : {Request::descriptor()->FindOneofByName("body"),
                              schema::Query::descriptor()->FindOneofByName("kind")}) {
        for (int i = 0; i < kinds->field_count(); ++i) {
            const auto* const field = kinds->field(i);
            if (field->name() == "query") continue;
            EXPECT_NE(field->options().GetExtension(schema::needs).rule_case(),
                      schema::Needs::RULE_NOT_SET)
                << field->full_name() << " needs an option of engine/schema/needs.proto";
        }
    }
}

class Access : public testing::Test {
protected:
    void SetUp() override {
        leader = cluster.elect();
        ASSERT_TRUE(cluster.run_until(
            [&] { return cluster.server(leader).view().feature_level() == state::newest_level; }));
        Request request;
        request.mutable_change_acl()->mutable_bootstrap();
        root = call("", request).acl().tokens(0).secret_id();
    }

    Request with(const std::string& token, Request request) {
        request.mutable_authentication()->set_token(token);
        request.mutable_authentication()->mutable_vouched()->set_fresh_secret(
            node_id(++secrets).text());
        return request;
    }
    schema::Response call(const std::string& token, const Request& request) {
        return cluster.call(cluster.follower(), with(token, request));
    }
    static Request as_node(std::uint8_t number, Request request) {
        const schema::Node node = register_node(number).register_node().node();
        request.mutable_authentication()->set_node_id(node.id());
        request.mutable_authentication()->set_node_secret(node.secret_id());
        return request;
    }

    void put_policy(const std::string& name, const std::string& rules,
                    const schema::JobAcl* to = nullptr) {
        Request request;
        schema::AclPolicy& policy = *request.mutable_change_acl()->mutable_put_policy();
        policy.set_name(name);
        policy.set_rules(rules);
        if (to != nullptr) *policy.mutable_job_acl() = *to;
        ASSERT_EQ(call(root, request).failure().message(), "");
    }
    schema::AclToken token_with(const std::string& rules, Duration ttl = {}) {
        const std::string name = "policy-" + std::to_string(secrets);
        put_policy(name, rules);
        Request request;
        schema::AclToken& token = *request.mutable_change_acl()->mutable_put_token();
        token.set_type("client");
        token.add_policies(name);
        token.set_expiration_ttl(ttl.count());
        return call(root, request).acl().tokens(0);
    }
    void revoke(const schema::AclToken& token) {
        Request request;
        request.mutable_change_acl()->set_remove_token(token.accessor_id());
        ASSERT_EQ(call(root, request).failure().message(), "");
    }
    void make_job_in(const std::string& space, const std::string& id) {
        Request named;
        named.mutable_upsert_namespace()->set_name(space);
        ASSERT_EQ(call(root, named).failure().message(), "");
        schema::Job job = service_job(id, 1);
        job.set_namespace_(space);
        ASSERT_EQ(call(root, register_job(job)).failure().message(), "");
    }
    void add_root_key(std::uint8_t number, bool full = false) {
        Request request;
        request.mutable_change_root_key()->mutable_add()->set_id(node_id(number).raw());
        request.mutable_change_root_key()->mutable_add()->set_material("for the host");
        request.mutable_change_root_key()->set_full(full);
        ASSERT_EQ(call(root, request).failure().message(), "");
    }
    static Request variable_sealed_by(std::uint8_t key, const std::string& space = "default") {
        Request request;
        schema::Variable& variable = *request.mutable_change_variable()->mutable_variable();
        variable.set_namespace_(space);
        variable.set_path("db");
        variable.set_sealed("sealed");
        variable.set_key_id(node_id(key).raw());
        return request;
    }
    static Request method_sealed_by(std::uint8_t key) {
        Request request;
        schema::AclAuthMethod& method = *request.mutable_change_acl()->mutable_put_auth_method();
        method.set_name("idp");
        method.set_type("OIDC");
        method.set_token_locality("local");
        method.set_max_token_ttl(Duration{10min}.count());
        method.mutable_config()->set_oidc_discovery_url("https://idp.example.com");
        method.mutable_config()->set_oidc_client_id("drover");
        schema::SealedSecret& secret = *method.mutable_config()->mutable_sealed_client_secret();
        secret.set_key_id(node_id(key).raw());
        secret.set_sealed("sealed by " + std::to_string(key));
        return request;
    }
    // The names of the kinds that are not refused.
    template <class Dress>
    std::set<std::string> open_to(Dress dress) {
        std::set<std::string> open;
        for (const auto& [name, request] : every_kind()) {
            if (failure_of(cluster.call(cluster.follower(), dress(request))) !=
                Errc::permission_denied)
                open.insert(name);
        }
        return open;
    }
    std::set<std::string> open_to_token(const std::string& token) {
        return open_to([&](const Request& request) { return with(token, request); });
    }

    Cluster cluster{{.configure = [](Config& config) { config.acl.enabled = true; }}};
    std::size_t leader{};
    std::string root;
    std::uint8_t secrets{};
};

TEST_F(Access, a_credential_that_is_not_valid_is_refused_for_every_kind_of_request) {
    const std::string all = R"(namespace "*" { policy = "write" }
                               node { policy = "write" }
                               operator { policy = "write" })";
    const std::set<std::string> open{"leader", "list_auth_methods"};
    EXPECT_EQ(open_to_token(""), open);

    put_policy("anonymous", all);  // none of the following may fall back to it
    const schema::AclToken expired = token_with(all, 1min);
    const schema::AclToken revoked = token_with(all);
    revoke(revoked);
    cluster.run_for(61s);
    EXPECT_EQ(open_to_token("wrong"), open);
    EXPECT_EQ(open_to_token(expired.secret_id()), open);
    EXPECT_EQ(open_to_token(revoked.secret_id()), open);

    ASSERT_EQ(cluster.call(leader, as_node(1, register_node(1))).failure().message(), "");
    EXPECT_EQ(open_to([](const Request& request) {
                  Request forged = as_node(1, request);
                  forged.mutable_authentication()->set_node_secret("guessed");
                  return forged;
              }),
              open);
}

TEST_F(Access, a_token_of_another_namespace_reaches_nothing_in_this_one) {
    const auto token = token_with(R"(namespace "other" { policy = "write" })");
    // Lists are filtered, and the objects that the others name by id do not exist.
    const std::set<std::string> open{"leader",
                                     "list_auth_methods",
                                     "list_namespaces",
                                     "list_node_pools",
                                     "list_csi_plugins",
                                     "list_quotas",
                                     "list_csi_volumes",
                                     "list_variables",
                                     "fuzzy_search",
                                     "view",
                                     "list_acl_policies",
                                     "list_acl_roles",
                                     "own_acl_policies",
                                     "own_acl_token",
                                     "allocation",
                                     "evaluation",
                                     "evaluation_allocations",
                                     "deployment",
                                     "deployment_allocations",
                                     "scaling_policy",
                                     "stop_allocation",
                                     "update_deployment",
                                     "allocation_services"};
    EXPECT_EQ(open_to_token(token.secret_id()), open);
}

TEST_F(Access, a_reader_of_events_sees_its_own_and_is_sent_away_when_its_token_goes) {
    make_job_in("mine", "a");
    make_job_in("other", "b");
    const auto token = token_with(R"(namespace "mine" { policy = "read" })");
    Request request;
    request.set_namespace_("*");
    auto& topic = *request.mutable_query()->mutable_events()->add_topics();
    topic.set_key("*");
    topic.set_name("*");
    EXPECT_EQ(failure_of(call(token.secret_id(), request)), Errc::permission_denied);
    EXPECT_FALSE(call(root, request).SerializeAsString().contains(token.secret_id()));
    topic.set_name("Job");
    cluster.run_for(1s);
    const schema::Response seen = call(token.secret_id(), request);
    ASSERT_FALSE(seen.events().events().empty());
    for (const auto& event : seen.events().events()) EXPECT_EQ(event.key(), "a");
    const Ticket waiting =
        cluster.ask(leader, with(token.secret_id(), blocking(request, seen.index(), 5min)));
    cluster.run_for(1s);
    ASSERT_EQ(cluster.answer_to(waiting), nullptr);
    revoke(token);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.answer_to(waiting) != nullptr; }, 1s));
    EXPECT_EQ(failure_of(*cluster.answer_to(waiting)), Errc::permission_denied);
}

TEST_F(Access, a_node_speaks_only_for_itself_and_no_token_speaks_for_it) {
    for (const int node : {1, 2}) {
        const auto number = static_cast<std::uint8_t>(node);
        ASSERT_FALSE(cluster.call(leader, as_node(number, register_node(number))).has_failure());
    }
    EXPECT_FALSE(cluster.call(leader, as_node(1, node_status(1, "ready"))).has_failure());
    EXPECT_EQ(failure_of(cluster.call(leader, as_node(1, node_status(2, "down")))),
              Errc::permission_denied);
    EXPECT_EQ(failure_of(call(root, node_status(2, "down"))), Errc::permission_denied);
    // It may report no allocations, is told that an unknown one is gone, and reads services.
    EXPECT_EQ(open_to([](const Request& request) { return as_node(1, request); }),
              (std::set<std::string>{"allocation", "leader", "list_auth_methods", "list_services",
                                     "service", "update_allocations", "upgrade_status"}));

    Request nodes;
    nodes.mutable_query()->mutable_list_nodes();
    EXPECT_EQ(call(root, nodes).nodes().nodes(0).secret_id(), "");
}

TEST_F(Access, a_node_that_is_not_registered_learns_nothing_about_the_servers) {
    const auto open = open_to([](const Request& request) { return as_node(9, request); });
    EXPECT_EQ(open, (std::set<std::string>{"leader", "list_auth_methods", "update_allocations",
                                           "upgrade_status"}));
}

TEST_F(Access, the_identity_of_a_node_counts_as_its_secret_while_the_node_is_registered) {
    const auto by_identity = [](std::uint8_t number, Request request) {
        request.mutable_authentication()->mutable_vouched()->set_node_id(node_id(number).raw());
        return request;
    };
    const auto open_to_identity = [&] {
        return open_to([&](const Request& request) { return by_identity(1, request); });
    };
    EXPECT_EQ(open_to_identity(), (std::set<std::string>{"leader", "list_auth_methods"}));
    EXPECT_EQ(cluster.call(leader, by_identity(1, register_node(1))).failure().message(),
              "Permission denied: the node of this identity is unknown");

    ASSERT_FALSE(cluster.call(leader, as_node(1, register_node(1))).has_failure());
    ASSERT_FALSE(cluster.call(leader, as_node(2, register_node(2))).has_failure());
    EXPECT_EQ(open_to_identity(),
              open_to([](const Request& request) { return as_node(1, request); }));
    const auto failure_for = [&](const Request& request) {
        return failure_of(cluster.call(cluster.follower(), by_identity(1, request)));
    };
    EXPECT_FALSE(cluster.call(leader, by_identity(1, node_status(1, "ready"))).has_failure());
    EXPECT_EQ(failure_for(node_status(2, "down")), Errc::permission_denied);
    EXPECT_EQ(failure_for(register_node(2)), Errc::permission_denied);
    EXPECT_EQ(failure_for(as_node(2, node_status(2, "down"))), Errc::permission_denied)
        << "a second credential adds nothing to the identity";
    EXPECT_EQ(failure_for(with(root, read_job("web"))), Errc::permission_denied);
}

TEST_F(Access, only_a_management_token_reads_the_raft_configuration) {
    Request peers;
    peers.mutable_query()->mutable_raft_configuration();
    const auto token = token_with(R"(operator { policy = "write" })");
    EXPECT_EQ(call(token.secret_id(), peers).failure().message(),
              "Permission denied: this needs a management token");
    EXPECT_EQ(call(root, peers).failure().message(), "");
}

TEST_F(Access, a_plan_needs_its_right_in_the_namespace_of_the_job_and_none_for_volumes) {
    const auto token = token_with(R"(namespace "default" { capabilities = ["plan-job"] })");
    Request plan;
    schema::Job& job = *plan.mutable_plan_job()->mutable_job() = service_job("web", 1);
    schema::VolumeRequest& volume = *job.mutable_task_groups(0)->add_volumes();
    volume.set_name("certs");
    volume.set_type("host");
    volume.set_source("certs");
    EXPECT_EQ(call(token.secret_id(), plan).failure().message(), "");
    job.set_namespace_("theirs");
    EXPECT_EQ(failure_of(call(token.secret_id(), plan)), Errc::permission_denied);
}

TEST_F(Access, a_list_of_all_namespaces_holds_only_what_the_caller_may_see) {
    make_job_in("mine", "a");
    make_job_in("theirs", "b");
    const auto token = token_with(R"(namespace "mine" { policy = "read" })");
    Request jobs;
    jobs.set_namespace_("*");
    jobs.mutable_query()->mutable_list_jobs();
    const schema::Response whole = call(root, jobs);
    ASSERT_EQ(whole.jobs().jobs_size(), 2);

    jobs.mutable_query()->set_known_index(whole.index());
    jobs.mutable_query()->set_turn_size(1);
    const schema::Response seen = call(token.secret_id(), jobs);
    ASSERT_EQ(seen.jobs().jobs_size(), 1);
    EXPECT_EQ(seen.jobs().jobs(0).id(), "a");
    EXPECT_EQ(seen.next_token(), "") << "it would name the other job";
    EXPECT_TRUE(seen.filtered());
}

TEST_F(Access, a_job_is_judged_by_its_own_namespace_and_by_its_volumes) {
    make_job_in("theirs", "b");
    const auto token = token_with(R"(namespace "default" { policy = "write" }
                                     host_volume "certs" { policy = "read" })");
    schema::Job job = service_job("web", 1);
    job.set_namespace_("theirs");
    EXPECT_EQ(
        call(token.secret_id(), register_job(job)).failure().message(),
        R"(Permission denied: this needs the capability "register-job" in namespace "theirs")");
    EXPECT_EQ(call("", register_job(job)).failure().message(), "Permission denied");

    job.set_namespace_("default");
    schema::VolumeRequest& volume = *job.mutable_task_groups(0)->add_volumes();
    volume.set_name("certs");
    volume.set_type("host");
    volume.set_source("certs");
    EXPECT_EQ(failure_of(call(token.secret_id(), register_job(job))), Errc::permission_denied);
    volume.set_read_only(true);
    EXPECT_EQ(call(token.secret_id(), register_job(job)).failure().message(), "");
}

TEST_F(Access, a_read_that_waits_is_refused_once_its_token_is_revoked) {
    make_job_in("default", "web");
    const auto token = token_with(R"(namespace "default" { policy = "read" })");
    const std::uint64_t index = call(token.secret_id(), read_job("web")).index();
    const Ticket waiting = cluster.ask(
        cluster.follower(), with(token.secret_id(), blocking(read_job("web"), index, 5s)));
    cluster.run_for(100ms);
    ASSERT_FALSE(cluster.answer_to(waiting));
    revoke(token);
    ASSERT_TRUE(cluster.run_until([&] { return cluster.answer_to(waiting) != nullptr; }));
    EXPECT_EQ(cluster.answer_to(waiting)->failure().message(), "ACL token not found");
}

TEST_F(Access, a_workload_has_the_policies_of_exactly_its_job_until_it_ends) {
    ASSERT_FALSE(cluster.call(leader, as_node(1, register_node(1))).has_failure());
    ASSERT_FALSE(cluster.call(leader, as_node(1, node_status(1, "ready"))).has_failure());
    make_job_in("default", "web-2");
    ASSERT_TRUE(
        cluster.run_until([&] { return !cluster.server(leader).view().allocations().empty(); }));
    const schema::Allocation allocation =
        call(root, read_allocations("web-2")).allocations().allocations(0);
    Request read = read_job("web-2");
    read.mutable_authentication()->mutable_vouched()->mutable_workload()->set_allocation_id(
        allocation.id());
    EXPECT_EQ(failure_of(cluster.call(leader, read)), Errc::permission_denied);

    schema::JobAcl to;
    to.set_namespace_("default");
    to.set_job_id("web");
    put_policy("tasks", R"(namespace "default" { policy = "read" })", &to);
    EXPECT_EQ(failure_of(cluster.call(leader, read)), Errc::permission_denied)
        << "a prefix is no match";
    to.set_job_id("web-2");
    put_policy("tasks", R"(namespace "default" { policy = "read" })", &to);
    EXPECT_EQ(cluster.call(leader, read).failure().message(), "");

    Request services = read;
    services.set_namespace_("closed");
    services.mutable_query()->mutable_list_services();
    EXPECT_EQ(cluster.call(leader, services).failure().message(), "");
    put_policy("closed", R"(namespace "closed" { policy = "deny" })", &to);
    EXPECT_EQ(failure_of(cluster.call(leader, services)), Errc::permission_denied);

    ASSERT_FALSE(cluster.call(leader, as_node(1, report(allocation, "failed"))).has_failure());
    EXPECT_EQ(failure_of(cluster.call(leader, read)), Errc::permission_denied);
}

TEST_F(Access, a_filter_shows_no_more_of_a_job_than_the_list_does) {
    make_job_in("default", "web");
    Request jobs;
    jobs.mutable_query()->mutable_list_jobs();
    jobs.mutable_query()->mutable_job_stubs();
    jobs.mutable_query()->set_filter(R"(any TaskGroups as g { g.Count == 1 })");
    const auto reader = token_with(R"(namespace "default" { policy = "read" })");
    const auto lister = token_with(R"(namespace "default" { capabilities = ["list-jobs"] })");
    EXPECT_EQ(call(reader.secret_id(), jobs).jobs().jobs_size(), 1);
    EXPECT_EQ(call(lister.secret_id(), jobs).jobs().jobs_size(), 0);
    jobs.mutable_query()->set_filter(R"(ID == "web")");
    EXPECT_EQ(call(lister.secret_id(), jobs).jobs().jobs_size(), 1);
}

TEST_F(Access, a_second_bootstrap_leaves_nothing_in_the_log) {
    Request again;
    again.mutable_change_acl()->mutable_bootstrap();
    const std::uint64_t before = cluster.server(leader).view().applied_index();
    EXPECT_TRUE(call("", again).failure().message().starts_with("ACL bootstrap already done"));
    EXPECT_EQ(cluster.server(leader).view().applied_index(), before);
}

TEST_F(Access, a_lock_that_is_acquired_again_during_its_delay_has_its_whole_time) {
    ASSERT_NO_FATAL_FAILURE(add_root_key(200));
    const auto is_refused = [&](schema::VariableChange::Operation operation, const char* id) {
        Request request;
        request.mutable_change_variable()->set_operation(operation);
        schema::Variable& variable = *request.mutable_change_variable()->mutable_variable();
        variable.set_path("leader");
        variable.set_key_id(node_id(200).raw());
        variable.mutable_lock()->set_id(id);  // its TTL and its delay are 15 s
        const schema::Response response = call(root, request);
        EXPECT_EQ(response.failure().message(), "");
        return response.variable_written().conflict();
    };
    ASSERT_FALSE(is_refused(schema::VariableChange::ACQUIRE, "first"));
    cluster.run_for(40s);
    EXPECT_TRUE(is_refused(schema::VariableChange::RENEW, "first"));
    EXPECT_FALSE(is_refused(schema::VariableChange::ACQUIRE, "first"));
    cluster.run_for(10s);
    EXPECT_TRUE(is_refused(schema::VariableChange::ACQUIRE, "second"));
    cluster.run_for(40s);
    EXPECT_FALSE(is_refused(schema::VariableChange::ACQUIRE, "second"));
}

TEST_F(Access, a_write_that_an_outdated_key_sealed_never_reaches_the_log) {
    add_root_key(200);
    add_root_key(201, true);
    Request lock = variable_sealed_by(200);
    lock.mutable_change_variable()->set_operation(schema::VariableChange::ACQUIRE);
    const auto expect_refusals = [&] {
        const std::uint64_t before = cluster.server(leader).view().applied_index();
        for (const Request& stale : {variable_sealed_by(200), lock, method_sealed_by(200)}) {
            const schema::Failure failure = call(root, stale).failure();
            EXPECT_TRUE(state::asks_to_seal_again(failure.code(), failure.message()))
                << failure.message();
        }
        EXPECT_EQ(cluster.server(leader).view().applied_index(), before);
    };
    expect_refusals();
    Request retire;
    retire.mutable_change_root_key()->set_retire(node_id(200).raw());
    ASSERT_EQ(call(root, retire).failure().message(), "");
    expect_refusals();
    EXPECT_EQ(call(root, variable_sealed_by(201)).failure().message(), "");
}

TEST_F(Access, a_root_key_stays_until_the_secrets_of_auth_methods_are_sealed_anew) {
    add_root_key(200);
    const schema::Response written = call(root, method_sealed_by(200));
    ASSERT_EQ(written.failure().message(), "");
    const schema::AclAuthMethod& shown = written.acl().auth_methods(0);
    EXPECT_EQ(shown.config().oidc_client_secret(), "redacted");
    EXPECT_FALSE(shown.config().has_sealed_client_secret());
    add_root_key(201, true);
    Request retire, remove;
    retire.mutable_change_root_key()->set_retire(node_id(200).raw());
    remove.mutable_change_root_key()->set_remove(node_id(200).raw());
    EXPECT_EQ(failure_of(call(root, retire)), Errc::conflict);
    EXPECT_TRUE(call(root, remove).failure().message().contains("auth method idp"));

    Request reseal = method_sealed_by(201);
    reseal.mutable_change_acl()->set_reseal(true);
    EXPECT_EQ(failure_of(call(root, reseal)), Errc::conflict) << "it names another modify index";
    reseal.mutable_change_acl()->mutable_put_auth_method()->set_modify_index(shown.modify_index());
    EXPECT_EQ(call(root, reseal).acl().auth_methods(0).modify_index(), shown.modify_index());
    EXPECT_EQ(call(root, retire).failure().message(), "");
    EXPECT_EQ(call(root, remove).failure().message(), "");
}

TEST_F(Access, a_denied_namespace_shows_no_variable_in_any_way) {
    make_job_in("b", "web");
    add_root_key(200);
    for (const char* space : {"default", "b"})
        ASSERT_EQ(call(root, variable_sealed_by(200, space)).failure().message(), "");
    const std::string token = token_with(R"(
        namespace "*" { variables { path "*" { capabilities = ["read", "write", "destroy"] } } }
        namespace "b" { policy = "deny" })")
                                  .secret_id();
    using Change = schema::VariableChange;
    for (const auto operation :
         {Change::SET, Change::REMOVE, Change::ACQUIRE, Change::RENEW, Change::RELEASE}) {
        Request write = variable_sealed_by(200, "b");
        write.mutable_change_variable()->set_operation(operation);
        EXPECT_EQ(failure_of(call(token, write)), Errc::permission_denied) << operation;
    }
    Request read;
    read.set_namespace_("b");
    read.mutable_query()->set_variable("db");
    EXPECT_EQ(failure_of(call(token, read)), Errc::permission_denied);

    read.set_namespace_("*");
    read.mutable_query()->mutable_list_variables();
    const schema::VariableList listed = call(token, read).variables();
    ASSERT_EQ(listed.variables_size(), 1);
    EXPECT_EQ(listed.variables(0).namespace_(), "default");

    schema::FuzzySearch& search = *read.mutable_query()->mutable_fuzzy_search();
    search.set_text("db");
    search.add_contexts("vars");
    search.set_limit_query(10);
    search.set_limit_results(10);
    const schema::FuzzyMatches found = call(token, read).fuzzy_matches();
    ASSERT_EQ(found.contexts(0).matches_size(), 1);
    EXPECT_EQ(found.contexts(0).matches(0).scope(0), "default");

    auto& topic = *read.mutable_query()->mutable_events()->add_topics();
    topic.set_key("*");
    topic.set_name("Variable");
    cluster.run_for(1s);
    const schema::EventList events = call(token, read).events();
    ASSERT_EQ(events.events_size(), 1);
    EXPECT_EQ(events.events(0).namespace_(), "default");
}

TEST_F(Access, an_expired_token_is_removed_after_an_hour) {
    (void)token_with(R"(node { policy = "read" })", 1min);
    const auto count = [&] {
        return cluster.server(leader).view().tables().of<state::AclTokens>().size();
    };
    cluster.run_for(55min);
    EXPECT_EQ(count(), 2U);
    cluster.run_for(15min);
    EXPECT_EQ(count(), 1U);
}

TEST(AccessBeforeFinalizing, the_bootstrap_names_the_command_that_is_missing) {
    Cluster cluster{{.configure = [](Config& config) {
        config.acl.enabled = true;
        config.supported_level = 2;
    }}};
    const std::size_t leader = cluster.elect();
    ASSERT_TRUE(
        cluster.run_until([&] { return cluster.server(leader).view().feature_level() == 2; }));
    Request request;
    request.mutable_change_acl()->mutable_bootstrap();
    request.mutable_authentication()->mutable_vouched()->set_fresh_secret(node_id(1).text());
    const std::string told = cluster.call(leader, request).failure().message();
    EXPECT_TRUE(told.contains("operator upgrade finalize")) << told;
    request.mutable_finalize_upgrade();
    EXPECT_NE(failure_of(cluster.call(leader, request)), Errc::permission_denied);
}

}  // namespace
}  // namespace drover::server
