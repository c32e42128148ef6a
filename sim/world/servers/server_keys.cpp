#include "sim/world/servers/server_keys.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/request.pb.h"
#include "engine/state/rules/sealed_volumes.hpp"
#include "engine/state/view.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using KeyWorkKind = control::KeyWork::Kind;

constexpr Duration key_work_max = std::chrono::milliseconds{50};
constexpr Duration key_write_timeout = std::chrono::seconds{10};

Result<void> outcome_of_write(const Answer& answer) {
    if (!answer.response) return fail(Errc::timed_out, "no answer");
    if (!answer.response->has_failure()) return {};
    return fail(static_cast<Errc>(answer.response->failure().code()),
                answer.response->failure().message());
}

control::KeyRules key_rules_of(const Scenario& scenario) {
    const std::optional<Duration> age = scenario.cluster.knobs.key_rotation;
    if (!age) return {};
    return {.gc_interval = *age / 8, .gc_threshold = *age / 2, .rotation_threshold = *age};
}

// A key "stays until the rotation threshold and this time have passed since it became active".
// The leader may have decided before its clock was set back.
void check_key_times(World& world, const ServerProcess& leader,
                     const schema::RootKeyChange& change) {
    const auto key = leader.view().find<state::RootKeys>(
        state::to_uuid(change.has_remove() ? change.remove() : change.activate()));
    if (!key || (change.has_remove() && key->state() == "prepublished")) return;
    const control::KeyRules rules = key_rules_of(world.scenario);
    const Duration age = world.wall(leader.number()) -
                         WallTime{std::max(key->create_time(), key->publish_time())} +
                         world.hardware[leader.number()].clock.stepped_back();
    world.judge("variables");
    if (change.has_remove() && age < rules.rotation_threshold + rules.gc_threshold)
        world.fail("variables", "a root key is removed before its time");
    if (change.has_activate() && age < Duration{} && key->publish_time() >= key->create_time())
        world.fail("variables", "a root key is activated before its time");
}

// The simulated cipher leaves the bytes as they are.
Result<std::string> plain_text_of(const schema::SealedSecret& secret) { return secret.sealed(); }

Result<void> reseal_volume(schema::CsiVolume& volume, const std::string& key_id) {
    if (auto opened = state::open_volume(volume, plain_text_of); !opened) return opened;
    state::seal_volume(volume, [&](std::string plain) {
        schema::SealedSecret secret;
        secret.set_key_id(key_id);
        secret.set_sealed(std::move(plain));
        return secret;
    });
    return {};
}

}  // namespace

server::ResponsePtr with_volume_secrets(server::ResponsePtr response) {
    if (!state::has_sealed_secrets(response->allocations().csi())) return response;
    auto opened = std::make_shared<schema::Response>(*response);
    (void)state::open_work(*opened->mutable_allocations()->mutable_csi(), plain_text_of);
    return opened;
}

bool ServerKeys::add_key_file() { return !std::exchange(is_key_file_configured_, true); }

void ServerKeys::start(World& world) {
    has_key_file_ = is_key_file_configured_;
    active_key_.reset();
    wake_at_.reset();
    if (clients_of(world.scenario.clients, "variable-writer").empty() ||
        !world.servers[server_].release().empty())
        return;
    control::KeyRules rules = key_rules_of(world.scenario);
    if (has_key_file_) {
        rules.is_unprotected = [](const schema::RootKey& key) {
            return key.material() != wrapped_material;
        };
    }
    rotator_.emplace(rules);
}

// A paused server steps again when it resumes.
void ServerKeys::step_rotator(World& world) {
    const ServerProcess& server = world.servers[server_];
    if (!rotator_ || server.paused(world.now())) return;
    std::vector<control::KeyEffect> effects;
    rotator_->step(world.now(server_), world.wall(server_), server.view(), server.leads(), effects);
    for (const control::KeyEffect& effect : effects) {
        if (const auto* const work = std::get_if<control::KeyWork>(&effect); work && work->request)
            check_key_times(world, server, work->request->change_root_key());
    }
    const std::optional<Instant> deadline = world.true_time(server_, rotator_->next_deadline());
    carry_out(world, effects);
    if (!deadline || (wake_at_ && *wake_at_ <= *deadline)) return;
    wake_at_ = deadline;
    world.at(*deadline, [number = server_, deadline](World& later) {
        ServerKeys& keys = later.servers[number].keys();
        if (keys.wake_at_ != deadline) return;
        keys.wake_at_.reset();
        keys.step(later);
    });
}

void ServerKeys::carry_out(World& world, const std::vector<control::KeyEffect>& effects) {
    for (const control::KeyEffect& effect : effects) {
        if (const auto* const report = std::get_if<Report>(&effect)) {
            world.trace.remark(world.now(), "server.report", server_ + 1, report->text);
            continue;
        }
        Prng prng = world.stream("key work", server_).stream("work", ++works_);
        world.after(prng.between(Duration{}, key_work_max),
                    [number = server_, process = world.servers[server_].process(),
                     work = std::get<control::KeyWork>(effect)](World& later) {
                        ServerProcess& server = later.servers[number];
                        if (server.process() == process) server.keys().work(later, work);
                    });
    }
}

void ServerKeys::work(World& world, const control::KeyWork& work) {
    reload(world);
    if (work.kind == KeyWorkKind::reload) return finish(world, work.kind, {});
    if (work.kind == KeyWorkKind::survey) return finish(world, work.kind, survey(world));
    auto request = std::make_shared<schema::Request>(*work.request);
    if (const auto ready = prepare(world, work.kind, *request); !ready)
        return finish(world, work.kind, ready);
    request->mutable_authentication()->mutable_vouched()->set_server(true);
    world.requests.ask(world, std::nullopt, server_, std::move(request), key_write_timeout,
                       [number = server_, process = world.servers[server_].process(),
                        kind = work.kind](World& later, const Answer& answer) {
                           ServerProcess& server = later.servers[number];
                           if (server.process() == process)
                               server.keys().finish(later, kind, outcome_of_write(answer));
                       });
}

void ServerKeys::reload(const World& world) {
    for (const auto& key : world.servers[server_].view().tables().of<state::RootKeys>().all()) {
        if (key->state() == "active") active_key_ = *key;
    }
}

Result<void> ServerKeys::survey(const World& world) const {
    const bool all_have_file = std::ranges::all_of(world.servers, [&](const ServerProcess& other) {
        return other.runs() && other.keys().has_key_file() &&
               !world.network.cut_either_way(server_, other.number());
    });
    return all_have_file ? Result<void>{} : fail(Errc::conflict, "a server may lack the key file");
}

Result<void> ServerKeys::prepare(World& world, KeyWorkKind kind, schema::Request& request) {
    const std::string material{has_key_file_ ? wrapped_material : plain_material};
    if (kind == KeyWorkKind::prepublish || kind == KeyWorkKind::replace) {
        Prng prng = world.stream("root keys", server_).stream("key", ++works_);
        schema::RootKey& key = *request.mutable_change_root_key()->mutable_add();
        key.set_id(Uuid::mint(world.wall(), prng).raw());
        key.set_material(material);
    }
    if (kind == KeyWorkKind::rewrap)
        request.mutable_change_root_key()->mutable_rewrap()->set_material(material);
    if (kind == KeyWorkKind::reseal_volume) {
        if (!active_key_) return fail(Errc::not_found, "there is no active key");
        return reseal_volume(*request.mutable_csi()->mutable_volume(), active_key_->id());
    }
    if (kind != KeyWorkKind::reseal_variable) return {};
    if (!active_key_) return fail(Errc::not_found, "there is no active key");
    schema::Variable& variable = *request.mutable_change_variable()->mutable_variable();
    variable.set_sealed(active_key_->id() + variable.sealed().substr(variable.key_id().size()));
    variable.set_key_id(active_key_->id());
    return {};
}

void ServerKeys::finish(World& world, KeyWorkKind kind, const Result<void>& outcome) {
    if (!rotator_) return;
    if (outcome && kind == KeyWorkKind::reseal_variable) world.marks.add("variable.rekeyed");
    if (outcome && kind == KeyWorkKind::reseal_volume) world.marks.add("volume.sealed");
    std::vector<control::KeyEffect> effects;
    rotator_->finish(world.now(server_), kind, outcome, effects);
    carry_out(world, effects);
    step_rotator(world);
}

}  // namespace drover::sim
