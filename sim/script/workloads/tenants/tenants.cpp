#include "sim/script/workloads/tenants/tenants.hpp"

#include "sim/scenario/reader/step_keys.hpp"
#include "sim/script/workloads/tenants/drawn_requests.hpp"
#include "sim/script/workloads/tenants/stored_objects.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration tenant_timeout = std::chrono::seconds{8};
constexpr int probes_with_acl = 16;
constexpr int probes_without_acl = 4;

schema::Authentication draw_node_credential(const Chooser& choose) {
    schema::Authentication credential;
    const std::string id = choose.id_in("nodes");
    if (choose.percent(30)) {
        credential.mutable_vouched()->set_node_id(id);
        return credential;
    }
    const auto* const node = choose.store.find<schema::Node>("nodes", model::access::uuid_text(id));
    credential.set_node_id(id);
    credential.set_node_secret(node != nullptr && choose.percent(75) ? node->secret_id()
                                                                     : choose.new_id().text());
    return credential;
}

// Even with check_only, such a request would keep a dead node alive.
bool is_heartbeat(const schema::Request& request) {
    const schema::Authentication& who = request.authentication();
    return request.has_update_node_status() &&
           request.update_node_status().node_id() == who.node_id() + who.vouched().node_id();
}

}  // namespace

bool always_has_acl(const Scenario& scenario) {
    return scenario.cluster.knobs.acl.value_or(false) &&
           std::ranges::none_of(scenario.timeline,
                                [](const Step& step) { return step[acl_key] == false; });
}

Tenants::Tenants(const Scenario& scenario, const Prng& root)
    : prng_{root.stream("tenants")}, has_acl_{always_has_acl(scenario)} {}

void Tenants::start(World& world) {
    for (const ClientLoad& load : clients_of(world.scenario.clients, "tenant"))
        act_later(world, load.interval);
}

void Tenants::act_later(World& world, Duration interval) {
    world.after(prng_.between(interval / 2, interval * 3 / 2), [interval](World& later) {
        if (later.part<Workload>().stopped()) return;
        later.part<Tenants>().act_later(later, interval);
        if (!later.part<Workload>().resting()) later.part<Tenants>().act(later);
    });
}

void Tenants::act(World& world) {
    const ServerProcess& server = world.servers[prng_.below(world.servers.size())];
    if (!server.runs() || server.view().feature_level() < state::release_0_5_level) return;
    const auto store = stored_objects(server.view());
    const Chooser choose{prng_, store, world.wall(),
                         server.view().feature_level() >= state::cluster_rules_level};
    write(world, choose);
    for (int left = has_acl_ ? probes_with_acl : probes_without_acl; left > 0; --left)
        probe(world, choose, server.number());
}

// All writes are drawn from one state and have one subject, so they race with each other.
void Tenants::write(World& world, const Chooser& choose) {
    constexpr std::array subjects{draw_job_write,      draw_job_write,      draw_job_write,
                                  draw_variable_write, draw_variable_write, draw_cluster_write,
                                  draw_cluster_write};
    const bool is_acl =
        has_acl_ && choose.percent(choose.store.rows("acl_tokens").size() < 2 ? 90 : 40);
    const auto draw = is_acl ? draw_acl_write : subjects[prng_.below(subjects.size())];
    schema::Request request = draw(choose);
    for (;;) {
        if (!request.has_authentication()) {
            if (has_acl_ && !is_acl && choose.percent(25))
                *request.mutable_authentication() = draw_credential(choose);
            else
                request.mutable_authentication()->mutable_vouched()->set_server(true);
        }
        send(world, static_cast<std::uint32_t>(prng_.below(world.servers.size())), request);
        if (choose.percent(55)) return;
        if (choose.percent(70)) request = draw(choose);
    }
}

void Tenants::probe(World& world, const Chooser& choose, std::uint32_t server) {
    schema::Request request =
        has_acl_ && choose.percent(30) ? draw_checked_write(choose) : draw_query(choose);
    if (has_acl_) *request.mutable_authentication() = draw_credential(choose);
    if (!is_heartbeat(request)) send(world, server, std::move(request));
}

schema::Authentication Tenants::draw_credential(const Chooser& choose) {
    if (choose.percent(6)) return draw_node_credential(choose);
    schema::Authentication credential;
    if (choose.percent(15)) {
        auto& identity = *credential.mutable_vouched()->mutable_workload();
        identity.set_allocation_id(choose.id_in("allocations"));
        identity.set_task(choose.word("app app other"));
    } else if (!secrets_.empty() && choose.percent(10)) {
        const auto position = static_cast<std::ptrdiff_t>(prng_.below(secrets_.size()));
        credential.set_token(*std::next(secrets_.begin(), position));
    } else if (choose.percent(88)) {
        credential.set_token(choose.object<schema::AclToken>("acl_tokens").secret_id());
        secrets_.insert(credential.token());
    }
    return credential;
}

// The tenant mostly asks for the next page of a list too.
void Tenants::send(World& world, std::uint32_t server, schema::Request request) {
    request.set_request_id(Uuid::mint(world.wall(), prng_).raw());
    if (request.has_change_acl())
        request.mutable_authentication()->mutable_vouched()->set_fresh_secret(
            Uuid::mint(world.wall(), prng_).text());
    const auto sent = std::make_shared<const schema::Request>(std::move(request));
    const auto on_answer = [server, sent](World& later, const Answer& answer) {
        if (!answer.response) return;
        later.marks.add_decision("tenant.asked", answer.response->has_failure());
        Tenants& self = later.part<Tenants>();
        if (answer.response->next_token().empty() || self.prng_.chance(1, 3)) return;
        schema::Request next = *sent;
        next.mutable_query()->set_next_token(answer.response->next_token());
        self.send(later, server, std::move(next));
    };
    world.requests.ask(world, std::nullopt, server, sent, tenant_timeout, on_answer);
}

}  // namespace drover::sim
