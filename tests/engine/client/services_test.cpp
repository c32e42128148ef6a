// Tests services and their health checks on one node.
#include <gtest/gtest.h>

#include <functional>

#include "engine/client/service_instance.hpp"
#include "engine/client/services/service_address.hpp"
#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

using Outcome = ProbeResult::Outcome;
using Health = schema::ServiceRegistration;
using ChangeService = std::function<void(schema::Service&)>;

Config checking() {
    Config config;
    config.runs_checks = true;
    return config;
}

// One allocation in a deployment, with a service that is checked every ten seconds.
struct Served : ScriptedHost {
    explicit Served(const ChangeService& change = {}, bool of_group = false,
                    const JobSpec& spec = {})
        : ScriptedHost{checking()} {
        probes = Outcome::passing;
        schema::Allocation& allocation = place(1, spec);
        allocation.set_deployment_id(id_of(9).raw());
        schema::PortMapping& port =
            *allocation.mutable_allocated_resources()->mutable_shared()->add_ports();
        port.set_label("http");
        port.set_host_ip("10.0.0.1");
        port.set_value(20'001);
        schema::TaskGroup& group = *allocation.mutable_job()->mutable_task_groups(0);
        group.mutable_update()->set_health_check("checks");
        schema::Service& service =
            of_group ? *group.add_services() : *group.mutable_tasks(0)->add_services();
        service.set_name("${NOMAD_JOB_NAME}");
        service.set_provider("nomad");
        service.set_port_label("http");
        if (!of_group) service.set_task_name(group.tasks(0).name());
        schema::ServiceCheck& check = *service.add_checks();
        check.set_name("alive");
        check.set_type("tcp");
        check.set_interval(Duration{seconds{10}}.count());
        check.set_timeout(Duration{seconds{1}}.count());
        if (change) change(service);
        publish();
    }

    [[nodiscard]] const schema::ServiceReport& told() const {
        return reports.at(id_of(1)).service_report();
    }
    [[nodiscard]] Health::Health health() const {
        return told().instances().empty() ? Health::UNCHANGED : told().instances(0).health();
    }
    [[nodiscard]] const schema::AllocDeploymentStatus& verdict() const {
        return reports.at(id_of(1)).deployment_status();
    }
};

TEST(Services, an_instance_has_its_address_and_what_was_interpolated) {
    Served host{[](auto& service) { service.add_tags("port=${NOMAD_HOST_PORT_http}"); }, true};
    host.advance(seconds{1});
    ASSERT_EQ(host.told().instances_size(), 1);
    const Health& one = host.told().instances(0);
    EXPECT_EQ(one.id(), "_nomad-task-" + id_of(1).text() + "-group-group-shop-http");
    EXPECT_EQ(one.address(), "10.0.0.1");
    EXPECT_EQ(one.port(), 20'001);
    EXPECT_EQ(one.tags(0), "port=20001");
    EXPECT_EQ(one.health(), Health::PASSING);
}

TEST(Services, a_canary_has_its_own_tags_until_it_is_promoted) {
    Served host{[](auto& service) {
        service.add_tags("live");
        service.add_canary_tags("canary");
    }};
    for (const bool is_canary : {true, false}) {
        host.touch(1).mutable_deployment_status()->set_canary(is_canary);
        host.publish();
        host.advance(seconds{1});
        EXPECT_EQ(host.told().instances(0).tags(0), is_canary ? "canary" : "live");
    }
}

TEST(Services, an_instance_goes_when_the_shutdown_delay_begins) {
    JobSpec spec;
    spec.tasks[0].shutdown_delay = seconds{5};
    Served host{{}, false, spec};
    host.advance(seconds{2});
    host.want_stopped(1);
    host.publish();
    host.advance(seconds{1});
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.told().instances_size(), 0);
}

TEST(Services, between_two_starts_only_the_service_of_a_group_stays) {
    for (const bool of_group : {false, true}) {
        Served host{{}, of_group};
        host.advance(seconds{2});
        host.exit(1, "web", {.exit_code = 1});
        host.advance(seconds{1});
        EXPECT_EQ(host.health(), of_group ? Health::PENDING : Health::UNCHANGED);
        host.advance(seconds{20});
        EXPECT_EQ(host.health(), Health::PASSING);
    }
}

TEST(Services, a_restarted_agent_says_nothing_of_health_before_it_has_probed) {
    Served host;
    host.advance(seconds{2});
    host.probes.reset();
    host.restart_agent();
    host.advance(seconds{2});
    ASSERT_EQ(host.told().instances_size(), 1);
    EXPECT_EQ(host.health(), Health::UNCHANGED);
}

TEST(Services, a_template_that_may_list_its_group_waits_for_the_registration) {
    for (const bool is_reachable : {true, false}) {
        Served host{{}, true};
        host.advance(seconds{2});
        schema::Allocation& second = host.place(2, {});
        *second.mutable_allocated_resources() = host.placed.at(id_of(1)).allocated_resources();
        schema::TaskGroup& group = *second.mutable_job()->mutable_task_groups(0);
        *group.mutable_services() = host.placed.at(id_of(1)).job().task_groups(0).services();
        group.mutable_tasks(0)->add_templates()->set_embedded_tmpl("{{ nomadService `shop` }}");
        second.mutable_job()->set_id("other");
        second.set_job_id("other");
        host.disk = ScriptedHost::Disk::holds;
        host.publish();
        host.advance(seconds{1});
        host.reachable = is_reachable;
        host.disk = ScriptedHost::Disk::answers;
        host.finish_write(true);
        host.advance(seconds{3});
        EXPECT_EQ(host.runs(2, "web"), is_reachable);
        host.advance(seconds{3});
        EXPECT_TRUE(host.runs(2, "web"));
    }
}

// Restarts the agent, and lets the host recover the task with these variables.
void recover_with(Served& host, std::map<std::string, std::string> variables) {
    host.advance(seconds{2});
    const TaskKey key = host.last<StartTask>().key;
    host.recovers_late = true;
    host.restart_agent();
    host.advance(seconds{1});
    host.happened.emplace_back(TaskRecovered{
        key, std::make_shared<std::map<std::string, std::string>>(std::move(variables))});
    host.advance(seconds{2});
}

TEST(Services, the_variables_of_env_templates_reach_tags_and_checks) {
    Served host{[](auto& service) {
        service.add_tags("host=${DOMAIN}");
        service.mutable_checks(0)->add_header()->add_value("Bearer ${secret.api.token}");
    }};
    recover_with(host, {{"DOMAIN", "example.org"}, {"secret.api.token", "s3"}});
    ASSERT_EQ(host.told().instances_size(), 1);
    EXPECT_EQ(host.told().instances(0).tags(0), "host=example.org");
    EXPECT_EQ(host.last<RunProbe>().target->check.header(0).value(0), "Bearer s3");
}

TEST(Services, a_service_that_interpolation_makes_huge_is_not_registered) {
    Served host{[](auto& service) { service.add_tags("${LARGE}"); }};
    recover_with(host, {{"LARGE", std::string(300UL << 10U, 'x')}});
    EXPECT_EQ(host.told().instances_size(), 0);
    const auto& events = host.reports.at(id_of(1)).task_states(0).events();
    EXPECT_TRUE(events.rbegin()->display_message().contains("more than 256 KiB"));
}

TEST(Services, services_are_reported_again_when_the_catalog_epoch_changes) {
    Served host;
    host.advance(minutes{1});
    const int batches = host.report_batches;
    host.advance(minutes{1});
    EXPECT_EQ(host.report_batches, batches);
    ++host.catalog_epoch;
    host.advance(minutes{1});
    EXPECT_EQ(host.report_batches, batches + 1);
}

TEST(Services, a_report_passes_the_sequence_of_an_agent_whose_clock_was_ahead) {
    Served host;
    host.advance(seconds{2});
    const std::uint64_t ahead = 2 * host.told().sequence();
    host.placed.at(id_of(1)).set_service_sequence(ahead);
    host.restart_agent();
    host.advance(seconds{2});
    EXPECT_GT(host.told().sequence(), ahead);
}

TEST(Services, a_service_without_an_address_reports_why_and_blocks_health) {
    Served host{[](auto& service) { service.set_address_mode("alloc"); }};
    host.advance(minutes{6});
    EXPECT_EQ(host.told().instances_size(), 0);
    EXPECT_EQ(std::ranges::count(host.event_types(1, "web"), "Service"), 1);
    EXPECT_TRUE(host.verdict().has_healthy() && !host.verdict().healthy());
}

TEST(Services, a_service_that_is_removed_and_added_again_is_reported_again) {
    Served host{[](auto& service) { service.clear_checks(); }};
    host.advance(seconds{1});
    const std::uint64_t first = host.told().sequence();
    for (const char* const provider : {"consul", "nomad"}) {
        schema::TaskGroup& group = *host.touch(1).mutable_job()->mutable_task_groups(0);
        group.mutable_tasks(0)->mutable_services(0)->set_provider(provider);
        host.publish();
        host.advance(seconds{2});
    }
    EXPECT_GT(host.told().sequence(), first);
}

TEST(Services, a_connect_service_does_not_fail_its_deployment) {
    Served host{[](auto& service) {
        service.set_port_label("of-the-sidecar");
        service.mutable_connect();
    }};
    host.advance(minutes{1});
    EXPECT_TRUE(host.verdict().healthy());
}

TEST(Checks, a_check_of_a_group_fails_at_once_when_one_of_two_tasks_took_its_listener_along) {
    JobSpec spec;
    spec.tasks.emplace_back().name = "logs";
    Served host{{}, true, spec};
    host.advance(seconds{2});
    host.probes = Outcome::refused;
    host.exit(1, "web", {.exit_code = 1});
    host.advance(seconds{1});
    EXPECT_EQ(host.health(), Health::FAILING);
}

TEST(RollingRestart, the_service_of_a_group_leaves_for_the_shutdown_delay) {
    JobSpec spec;
    spec.shutdown_delay = seconds{5};
    Served host{[](auto& service) { service.clear_checks(); }, true, spec};
    host.advance(seconds{20});
    host.happened.emplace_back(
        TaskFilesChanged{.key = host.last<StartTask>().key, .restart = true, .rolling = true});
    host.advance(seconds{1});
    host.touch(1).set_restart_granted(host.told().restart_wish());
    host.publish();
    host.advance(seconds{4});
    EXPECT_EQ(host.told().instances_size(), 0);
    EXPECT_EQ(host.count<StopTask>(), 0);
    host.advance(seconds{2});
    EXPECT_EQ(host.told().instances_size(), 1);
}

TEST(Services, each_address_mode_resolves_to_its_endpoint) {
    const schema::Node node;
    schema::Allocation allocation;
    allocation.mutable_network_status()->set_address("172.26.64.2");
    auto& port = *allocation.mutable_allocated_resources()->mutable_shared()->add_ports();
    port.set_label("http");
    port.set_host_ip("10.0.0.1");
    port.set_value(20'001);
    port.set_to(80);
    schema::DriverNetwork driver;
    driver.set_address("172.17.0.2");
    const std::string task = "web";
    const auto place = [&](const std::string& mode, const std::string& label) {
        const auto found = find_endpoint({node, allocation, task, &driver}, mode, label);
        return found ? found->address + ":" + std::to_string(found->port) : "none";
    };
    const std::vector<std::string> found{place("auto", "http"),    place("alloc", "http"),
                                         place("alloc", "81"),     place("driver", "http"),
                                         place("alloc_ipv6", "1"), place("host", "70000")};
    EXPECT_EQ(found, (std::vector<std::string>{"10.0.0.1:20001", "172.26.64.2:80", "172.26.64.2:81",
                                               "172.17.0.2:80", "none", "none"}));
    driver.set_is_advertised(true);
    EXPECT_EQ(place("auto", "http"), "172.17.0.2:80");
}

TEST(Checks, a_task_that_does_not_listen_yet_is_pending_for_half_an_interval) {
    Served host;
    host.probes = Outcome::refused;
    host.advance(seconds{4});
    EXPECT_EQ(host.health(), Health::PENDING);
    EXPECT_LT(host.count<RunProbe>(), 15);
    host.advance(seconds{2});
    EXPECT_EQ(host.health(), Health::FAILING);
}

TEST(Checks, an_initial_status_holds_until_the_first_probe) {
    Served host{[](auto& service) { service.mutable_checks(0)->set_initial_status("passing"); }};
    host.probes = Outcome::critical;
    host.advance(seconds{4});
    EXPECT_EQ(host.health(), Health::PASSING);
    host.advance(seconds{2});
    EXPECT_EQ(host.health(), Health::FAILING);
}

TEST(Checks, thresholds_count_results_in_a_row) {
    Served host{[](auto& service) {
        service.mutable_checks(0)->set_success_before_passing(3);
        service.mutable_checks(0)->set_failures_before_warning(1);
        service.mutable_checks(0)->set_failures_before_critical(3);
    }};
    host.advance(seconds{19});
    EXPECT_EQ(host.health(), Health::PENDING);
    host.advance(seconds{21});
    EXPECT_EQ(host.health(), Health::PASSING);
    host.probes = Outcome::critical;
    host.advance(seconds{20});
    EXPECT_EQ(host.health(), Health::WARNING);
    host.advance(seconds{11});
    EXPECT_EQ(host.health(), Health::FAILING);
}

TEST(Checks, a_probe_that_is_never_answered_counts_as_failed) {
    Served host;
    host.advance(seconds{1});
    host.probes.reset();
    host.advance(minutes{1});
    EXPECT_EQ(host.health(), Health::FAILING);
}

TEST(Checks, on_update_says_which_results_are_healthy) {
    using Row = std::tuple<const char*, Outcome, bool>;
    for (const auto& [on_update, outcome, is_healthy] :
         {Row{"require_healthy", Outcome::warning, false},
          Row{"ignore_warnings", Outcome::warning, true},
          Row{"ignore_warnings", Outcome::critical, false},
          Row{"ignore", Outcome::critical, true}}) {
        Served host{[mode = on_update](auto& one) { one.mutable_checks(0)->set_on_update(mode); }};
        host.probes = outcome;
        host.advance(minutes{6});
        ASSERT_TRUE(host.verdict().has_healthy()) << on_update;
        EXPECT_EQ(host.verdict().healthy(), is_healthy) << on_update;
    }
}

TEST(Checks, a_restart_comes_after_the_limit_and_counts_against_the_restart_policy) {
    Served host{[](auto& service) {
        service.mutable_checks(0)->mutable_check_restart()->set_limit(3);
        service.mutable_checks(0)->mutable_check_restart()->set_grace(
            Duration{seconds{15}}.count());
    }};
    host.probes = Outcome::critical;
    host.advance(seconds{39});  // the failures at 20, 30 and 40 seconds count
    EXPECT_EQ(host.count<StopTask>(), 0);
    host.advance(seconds{2});
    EXPECT_EQ(host.count<StopTask>(), 1);
    host.advance(minutes{5});
    EXPECT_EQ(host.count<StartTask>(), 3);
    EXPECT_EQ(host.reported(1), "failed");
}

TEST(Checks, a_node_that_finds_consul_hands_its_services_and_checks_over) {
    Served host{[](auto& service) { service.set_provider("consul"); }};
    host.advance(seconds{1});
    EXPECT_EQ(host.count<AnnounceServices>(), 0);
    EXPECT_FALSE(host.last<RunProbe>().target->consul_cluster);
    auto node = std::make_shared<schema::Node>(*host.config.node);
    node->add_attributes()->set_key("consul.version");
    host.happened.emplace_back(NodeChanged{node});
    host.advance(seconds{1});
    EXPECT_EQ(host.last<AnnounceServices>().instances.size(), 1U);
    EXPECT_EQ(host.last<RunProbe>().target->consul_cluster, "default");
    host.want_stopped(1);
    host.publish();
    host.advance(seconds{1});
    EXPECT_TRUE(host.last<AnnounceServices>().instances.empty());
}

TEST(RollingRestart, a_slot_request_survives_an_agent_restart_and_ends_when_healthy) {
    Served host;
    host.advance(seconds{20});
    host.happened.emplace_back(
        TaskFilesChanged{.key = host.last<StartTask>().key, .restart = true, .rolling = true});
    host.advance(seconds{1});
    host.restart_agent();
    host.advance(minutes{1});
    EXPECT_EQ(host.count<StartTask>(), 1);
    ASSERT_NE(host.told().restart_wish(), 0U);
    host.touch(1).set_restart_granted(host.told().restart_wish());
    host.publish();
    host.advance(seconds{9});
    EXPECT_EQ(host.count<StartTask>(), 2);
    EXPECT_NE(host.told().restart_wish(), 0U);
    host.advance(seconds{2});
    EXPECT_EQ(host.told().restart_wish(), 0U);
}

}  // namespace
}  // namespace drover::client
