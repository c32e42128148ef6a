#include "agent/client/consul_vault/engine_host.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "agent/client/consul_vault/token_file.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "engine/base/match.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent::external {
namespace {

constexpr Duration login_signing_timeout = std::chrono::seconds{15};
// The directory of each RecordKind, in the order of the enumeration.
constexpr std::array record_folders{"attributes", "retired", "tasks", "leases", "services"};

schema::Request signing_envelope_of(const schema::Node& node, const std::string& region) {
    schema::Request envelope;
    envelope.set_region(region);
    envelope.set_timeout_ns(login_signing_timeout.count());
    envelope.mutable_authentication()->set_node_id(node.id());
    envelope.mutable_authentication()->set_node_secret(node.secret_id());
    envelope.mutable_host_call()->set_name(secrets::workload_identity_call);
    return envelope;
}

}  // namespace

EngineHost::EngineHost(const Config& config, ExternalClusters clusters, const schema::Node& node,
                       AskServer ask)
    : clusters_{std::move(clusters)},
      alloc_dir_{config.alloc_dir()},
      records_dir_{config.client_dir() + "/external/"},
      ask_{std::move(ask)},
      signing_envelope_{signing_envelope_of(node, config.region)},
      engine_{settings_of(clusters_)} {
    consul_vault::SavedRecords saved;
    for (std::size_t i = 0; i < record_folders.size(); ++i) {
        const auto kind = static_cast<consul_vault::RecordKind>(i);
        saved[kind] = records_of(kind).load_all();
    }
    consul_vault::Effects effects;
    engine_.start(io::now(), io::wall_now(), std::move(saved), effects);
    strand().post([this, effects = std::move(effects)] { finish_step(effects); });
}

Records EngineHost::records_of(consul_vault::RecordKind kind) const {
    return Records{records_dir_ + record_folders.at(static_cast<std::size_t>(kind))};
}

const Endpoint* EngineHost::endpoint_of(const consul_vault::Cluster& cluster) const {
    const auto find_in = [&](const auto& all) -> const Endpoint* {
        const auto found = all.find(cluster.name);
        return found == all.end() ? nullptr : &found->second.endpoint;
    };
    return cluster.product == Product::vault ? find_in(clusters_.vault) : find_in(clusters_.consul);
}

std::optional<consul_vault::Token> EngineHost::token_of(const consul_vault::TaskName& task,
                                                        Product product) const {
    const std::lock_guard lock{mutex_};
    return engine_.token_of(task, product);
}

std::optional<consul_vault::Token> EngineHost::mesh_token_of(
    const consul_vault::TaskName& task) const {
    const std::lock_guard lock{mutex_};
    const auto token = engine_.mesh_token_of(task);
    return token && clusters_.consul.contains(token->cluster) ? token : std::nullopt;
}

consul_vault::Attributes EngineHost::attributes() const {
    const std::lock_guard lock{mutex_};
    return engine_.fingerprint().attributes();
}

std::function<void(consul_vault::Input)> EngineHost::poster() {
    return [this, post = strand().poster()](consul_vault::Input input) {
        post([this, input = std::move(input)] { step(input); });
    };
}

void EngineHost::post(consul_vault::Input input) { poster()(std::move(input)); }

void EngineHost::wait_until(Condition condition, Duration time_limit) {
    if (!has_clusters()) return;
    const auto add_waiter = [this, condition = std::move(condition)](const auto& then) {
        waiters_.emplace_back([this, condition, then] {
            if (!condition(engine_)) return false;
            then(true);
            return true;
        });
        step(consul_vault::TimePassed{});
    };
    (void)loop_.await<bool>(add_waiter, false, time_limit);
}

void EngineHost::begin(Hooks hooks, consul_vault::AllocationsRestored restored) {
    hooks_ = std::move(hooks);
    hooks_.on_attributes(engine_.fingerprint().attributes());
    step(std::move(restored));
}

void EngineHost::log_in(consul_vault::LogIn request, const std::stop_token& given_up,
                        OnProgress on_progress, OnLoggedIn then) {
    const consul_vault::RequestId id = request.id = ++last_request_;
    auto on_given_up = std::make_unique<StopCallback>(
        given_up, [id, post = poster()] { post(consul_vault::CancelLogin{id}); });
    logins_.emplace(id, Login{std::move(on_progress), std::move(then), std::move(on_given_up)});
    step(std::move(request));
}

void EngineHost::fetch_secret(consul_vault::FetchSecret request, OnSecret then) {
    request.id = ++last_request_;
    secret_fetches_.emplace(request.id, std::move(then));
    step(std::move(request));
}

void EngineHost::read_check(consul_vault::ReadCheck request, OnCheck then) {
    request.id = ++last_request_;
    check_reads_.emplace(request.id, std::move(then));
    step(std::move(request));
}

void EngineHost::step(const consul_vault::Input& input) {
    consul_vault::Effects effects;
    {
        const std::lock_guard lock{mutex_};
        engine_.step(io::now(), io::wall_now(), input, effects);
    }
    finish_step(std::move(effects));
}

// Every completion is posted, so no effect steps the engine before this function returns.
void EngineHost::finish_step(consul_vault::Effects effects) {
    for (consul_vault::Effect& effect : effects) carry_out(effect);
    std::erase_if(waiters_, [](const auto& is_served) { return is_served(); });
    strand().cancel(std::exchange(wake_up_, 0));
    if (const auto deadline = engine_.next_deadline())
        wake_up_ =
            strand().after(*deadline - io::now(), [this] { step(consul_vault::TimePassed{}); });
}

void EngineHost::carry_out(consul_vault::Effect& effect) {
    const Match handle{
        [&](consul_vault::Send& one) { send(std::move(one)); },
        [&](consul_vault::SignIdentity& one) { sign(one); },
        [&](consul_vault::WriteToken& one) {
            post(consul_vault::TokenWritten{
                one.id, write_token_file(alloc_dir_, one.task, one.token, one.has_own_root)});
        },
        [&](consul_vault::BootstrapProxy& one) {
            bootstraps_.deliver([this, one] {
                post(consul_vault::ProxyBootstrapped{
                    one.id, mesh_access(one.task, one.token.cluster).bootstrap(one)});
            });
        },
        [&](consul_vault::WatchTaskEnd& one) { watch_end(one); },
        [&](consul_vault::Cancel& one) {
            end_watches_.erase(one.id);
            if (const auto call = calls_.extract(one.id)) loop_.cancel(call.mapped());
        },
        [&](consul_vault::SaveRecord& one) {
            post(consul_vault::RecordSaved{one.id, records_of(one.kind).save(one.key, one.record)});
        },
        [&](consul_vault::RemoveRecord& one) { records_of(one.kind).remove(one.key); },
        [&](consul_vault::LoginDelayed& one) {
            logins_.at(one.id).on_progress(std::move(one.text));
        },
        [&](consul_vault::LoginEnded& one) { end_login(one); },
        [&](consul_vault::SecretFetched& one) {
            secret_fetches_.extract(one.id).mapped()(one.secret);
        },
        [&](consul_vault::CheckRead& one) { check_reads_.extract(one.id).mapped()(one.result); },
        [&](consul_vault::AttributesChanged& one) {
            if (hooks_.on_attributes) hooks_.on_attributes(one.attributes);
        },
        [&](client::TaskFilesChanged& one) { hooks_.act(std::move(one)); },
        [&](Report& one) { warnings_.warn(one.text); }};
    std::visit(handle, effect);
}

void EngineHost::send(consul_vault::Send effect) {
    Endpoint endpoint = *endpoint_of(effect.cluster);
    endpoint.timeout = std::min(endpoint.timeout, effect.timeout_max);
    calls_[effect.id] = send_call(loop_, endpoint, std::move(effect.call),
                                  [this, id = effect.id](const Answer& answer) {
                                      calls_.erase(id);
                                      step(consul_vault::Answered{id, answer});
                                  });
}

void EngineHost::sign(const consul_vault::SignIdentity& effect) {
    auto request = std::make_shared<schema::Request>(signing_envelope_);
    request->mutable_host_call()->set_payload(schema::print_json(effect.workload));
    ask_(request, login_signing_timeout,
         [id = effect.id, post = poster()](const client::ResponsePtr& response,
                                           const std::string& why) {
             post(consul_vault::IdentitySigned{id, schema::host_answer_in(response.get(), why)});
         });
}

void EngineHost::watch_end(const consul_vault::WatchTaskEnd& effect) {
    const auto on_end = [this, id = effect.id, post = strand().poster()] {
        post([this, id] {
            end_watches_.erase(id);
            step(consul_vault::TaskEnded{id});
        });
    };
    const Uuid allocation = Uuid::from_text(effect.task.first).value_or(Uuid{});
    end_watches_[effect.id] = hooks_.watch_end(allocation, effect.task.second, on_end);
}

void EngineHost::end_login(const consul_vault::LoginEnded& effect) {
    const auto login = logins_.extract(effect.id);
    if (effect.error.empty()) return login.mapped().then(std::nullopt);
    login.mapped().then(SetupFailure{effect.error, effect.is_recoverable});
}

}  // namespace drover::agent::external
