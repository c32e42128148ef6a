#include "engine/consul_vault/consul_services.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/service_instance.hpp"
#include "engine/consul_vault/consul_registration.hpp"
#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

// Services are reconciled at least this often, which repairs a Consul agent that has lost its
// state.
constexpr Duration audit_pause = std::chrono::seconds{10};
constexpr Duration status_pause = std::chrono::seconds{1};
// A registration that got no response, or that a killed agent sent, may take effect this much
// later.
constexpr Duration late_write_time = std::chrono::seconds{15};
constexpr int forbidden = 403;
constexpr int no_such_entry = 404;

// The members are copied into a map, because a lookup in a JSON object is a linear search.
std::map<std::string, Json> by_id(const Json& listing) {
    return {members_of(listing).begin(), members_of(listing).end()};
}

// Nomad gives the same check another ID, and an adopted service must not turn critical for that.
void inherit_status(Json& check, const std::map<std::string, Json>& listed) {
    for (const auto& [id, old] : listed) {
        if (text_in(old, "Name") == text_in(check, "Name"))
            check.set("Status", text_in(old, "Status"));
    }
}

std::string listing_error(const Answer& answer) {
    if (!answer.ok() || answer.json.is_null() || answer.json.object()) return answer.error;
    return "Consul's list is no JSON object";
}

}  // namespace

std::string ConsulServices::record_key(const std::string& id) const {
    return place_.first + '\0' + place_.second + '\0' + id;
}

void ConsulServices::restore(const Turn& turn, const Json& record) {
    entries_[text_in(record, "ID")] = {.allocation = text_in(record, "Allocation"),
                                       .token = Token::of(member(record, "Token")),
                                       .is_recorded = true,
                                       .may_register_until = turn.now + late_write_time};
}

void ConsulServices::withdraw(Turn& turn, Entry& entry) {
    if (std::exchange(entry.desired, Entry::Desired::absent) == Entry::Desired::absent) return;
    entry.is_synced = false;
    entry.not_before = {};
    pass_within(turn, {});
}

void ConsulServices::announce(Turn& turn, const Uuid& allocation,
                              const std::vector<client::ServiceInstancePtr>& instances) {
    const std::string allocation_id = allocation.text();
    std::set<std::string> desired_ids;
    for (const client::ServiceInstancePtr& instance : instances) {
        if (!desired_ids.insert(instance->id).second) continue;
        Entry& entry = entries_[instance->id];
        Json registration = registration_of(*instance);
        const bool is_declared = instance->service.has_identity();
        if (is_declared && entry.token && entry.token->secret.empty()) {
            entry.token.reset();  // a job update has added an identity
        } else if (entry.desired == Entry::Desired::present && entry.registration == registration) {
            continue;
        }
        entry.has_changed = entry.desired != Entry::Desired::undecided;
        entry.allocation = allocation_id;
        entry.mesh_task = instance->mesh_task;
        entry.desired = Entry::Desired::present;
        entry.registration = std::move(registration);
        entry.workload = Json::Object{{"Allocation", allocation_id},
                                      {"Task", instance->owner},
                                      {"Service", instance->service.name()},
                                      {"Port", instance->service.port_label()},
                                      {"Declared", is_declared}};
        entry.is_synced = false;
        entry.not_before = {};
        entry.unsent_results.clear();
        if (entry.token) pass_within(turn, {});
        if (!entry.token) log_in(turn, instance->id, entry);
    }
    for (auto& [id, entry] : entries_) {
        if (entry.allocation == allocation_id && !desired_ids.contains(id)) withdraw(turn, entry);
    }
}

void ConsulServices::withdraw_all_but(Turn& turn, const std::set<std::string>& allocations) {
    for (auto& [id, entry] : entries_) {
        if (!allocations.contains(entry.allocation)) withdraw(turn, entry);
    }
}

bool ConsulServices::wants(const std::string& instance_id) const {
    const auto found = entries_.find(instance_id);
    return found != entries_.end() && found->second.desired == Entry::Desired::present;
}

std::optional<ConsulServices::MeshService> ConsulServices::mesh_service_of(
    const TaskName& task) const {
    for (const auto& [id, entry] : entries_) {
        if (entry.desired != Entry::Desired::present || entry.allocation != task.first ||
            entry.mesh_task != task.second)
            continue;
        if (entry.is_synced) return MeshService{id, entry.workload, {}};
        const Error why =
            entry.last_error.value_or(Error{Errc::timed_out, "Consul has not answered"});
        return MeshService{id, {}, fail(why.code, "its service is not registered: " + why.message)};
    }
    return std::nullopt;
}

const std::string& ConsulServices::agent_token(const Turn& turn) const {
    return turn.settings.consul.at(place_.first).token;
}

Call ConsulServices::call_for(const Turn& turn, const Entry& entry, std::string target,
                              Json body) const {
    const bool has_own = entry.token && !entry.token->secret.empty();
    return {"PUT", std::move(target), has_own ? entry.token->secret : agent_token(turn),
            place_.second, std::move(body)};
}

void ConsulServices::send(Turn& turn, Call call, OnOwnAnswer then, Duration timeout) const {
    const auto resume = [place = place_, then = std::move(then)](Turn& later,
                                                                 const Answer& answer) {
        then(later, later.parts.services.at(place), answer);
    };
    turn.send({Product::consul, place_.first}, std::move(call), resume, timeout);
}

void ConsulServices::log_in(Turn& turn, const std::string& id, Entry& entry) const {
    if (std::exchange(entry.is_logging_in, true)) return;
    log_in_to_consul(turn, place_.first, place_.second, entry.workload,
                     [place = place_, id](Turn& later, const Result<Token>& token) {
                         later.parts.services.at(place).keep_token(later, id, token);
                     });
}

// The record is saved before the service is registered, so a killed agent never leaves an untracked
// service in Consul.
void ConsulServices::keep_token(Turn& turn, const std::string& id, const Result<Token>& token) {
    const auto found = entries_.find(id);
    if (found == entries_.end() || !std::exchange(found->second.is_logging_in, false)) {
        if (token) turn.parts.revocations.revoke(turn, *token);
        return;
    }
    Entry& entry = found->second;
    if (!token) return note_failure(turn, id, entry, token.error());
    entry.token = *token;
    entry.is_recorded = true;
    turn.save(RecordKind::service, record_key(id),
              Json::Object{{"ID", id}, {"Allocation", entry.allocation}, {"Token", token->json()}});
    pass_within(turn, {});
}

void ConsulServices::note_failure(Turn& turn, const std::string& id, Entry& entry,
                                  const Error& error) {
    entry.last_error = error;
    const bool is_wanted = entry.desired == Entry::Desired::present;
    turn.warn("service " + id + " is not " + (is_wanted ? "registered" : "removed") +
              " yet: " + error.message);
    const Duration pause = pause_after(++entry.failures, audit_pause);
    entry.not_before = turn.now + pause;
    entry.is_synced = false;
    pass_within(turn, pause);
}

void ConsulServices::pass_within(Turn& turn, Duration pause) {
    pass_due_ = std::min(pass_due_, turn.now + pause);
    if (open_steps_ != 0) return;  // the running pass sets the timer when it ends
    turn.cancel(pass_timer_);
    pass_timer_ = turn.after(pass_due_ - turn.now, [place = place_](Turn& later) {
        later.parts.services.at(place).begin_pass(later);
    });
}

void ConsulServices::end_step(Turn& turn) {
    if (--open_steps_ == 0 && !entries_.empty()) pass_within(turn, audit_pause);
}

// A failure ends the pass.
void ConsulServices::list(Turn& turn, const char* target, OnListing then) const {
    send(turn, {"GET", target, agent_token(turn), place_.second},
         [then = std::move(then)](Turn& later, ConsulServices& self, const Answer& answer) {
             const std::string error = listing_error(answer);
             if (error.empty()) return then(later, self, answer.json);
             later.warn("services are not up to date: " + error);
             for (auto& [id, entry] : self.entries_)
                 entry.last_error = Error{Errc::timed_out, error};
             self.pass_within(later, pause_after(++self.failed_passes_, audit_pause / 2));
             self.end_step(later);
         });
}

void ConsulServices::begin_pass(Turn& turn) {
    pass_due_ = Instant::max();
    open_steps_ = 1;
    list(turn, "/v1/agent/services", [](Turn& later, ConsulServices& self, const Json& services) {
        self.list(later, "/v1/agent/checks",
                  [services](Turn& last, ConsulServices& same, const Json& checks) {
                      same.failed_passes_ = 0;
                      same.compare(last, services, checks);
                      same.end_step(last);
                  });
    });
}

void ConsulServices::compare(Turn& turn, const Json& services, const Json& checks) {
    Listing listed = by_id(services);
    std::map<std::string, Listing> checks_of;
    std::set<std::string> check_ids;
    for (const auto& [id, check] : members_of(checks)) {
        check_ids.insert(id);
        if (id.starts_with("_nomad-check-")) checks_of[text_in(check, "ServiceID")][id] = check;
    }
    const Instant now = turn.now;
    std::erase_if(entries_, [](const auto& one) {
        return one.second.desired == Entry::Desired::absent && !one.second.is_recorded;
    });
    for (auto& [id, entry] : entries_) {
        if (entry.desired == Entry::Desired::undecided) continue;
        if (entry.not_before > now) {
            SOMETIMES("consul_vault.service_backs_off");
            pass_within(turn, entry.not_before - now);
        } else if (entry.desired == Entry::Desired::absent) {
            remove(turn, id, entry, listed);
        } else if (!entry.token) {
            SOMETIMES("consul_vault.service_awaits_token");
            log_in(turn, id, entry);
        } else {
            if (member(entry.registration, "Connect").find("SidecarService") != nullptr &&
                !listed.contains(id + sidecar_suffix))
                entry.is_proxy_written = false;
            // The allocation cannot become healthy without this check.
            if (has_sidecar_check(entry.registration) && !check_ids.contains(sidecar_check_id(id)))
                entry.is_proxy_written = false;
            put(turn, id, entry, listed[id], std::move(checks_of[id]));
        }
    }
}

void ConsulServices::write(Turn& turn, const std::string& id, Call call, bool is_registration) {
    ++open_steps_;
    send(turn, std::move(call), [=](Turn& later, ConsulServices& self, const Answer& answer) {
        Entry& entry = self.entries_.at(id);
        if (answer.ok()) {
            entry.failures = 0;
            entry.last_error.reset();
            if (is_registration) self.note_registered(later, entry);
        } else {
            // "Not found" means that Consul has lost the token, or that the token has not reached
            // every server yet. The token is therefore replaced only after repeated failures.
            const bool is_lost = answer.status == forbidden && answer.error.contains("not found");
            if (is_lost && entry.failures > 1 && entry.token)
                later.parts.revocations.revoke(later, *std::exchange(entry.token, {}));
            entry.has_changed = true;
            if (!answer.is_refusal()) entry.may_register_until = later.now + late_write_time;
            self.note_failure(later, id, entry, answer.failure().value());
        }
        self.end_step(later);
    });
}

void ConsulServices::note_registered(Turn& turn, Entry& entry) const {
    entry.is_synced = entry.desired == Entry::Desired::present && !entry.has_changed;
    send_results(turn, entry);
}

void ConsulServices::put(Turn& turn, const std::string& id, Entry& entry, const Json& listed,
                         Listing listed_checks) {
    std::vector<Json> missing;
    Json registration = entry.registration;
    for (Json& check : *registration.find("Checks")->array()) {
        if (listed_checks.erase(text_in(check, "CheckID")) != 0) continue;
        if (!entry.has_changed) inherit_status(check, listed_checks);
        missing.push_back(check);
    }
    for (const auto& [check, status] : listed_checks) {
        const std::string target = "/v1/agent/check/deregister/" + percent_encoded(check);
        write(turn, id, call_for(turn, entry, target), false);
    }
    const bool lacks_proxy =
        !entry.mesh_task.empty() && !std::exchange(entry.is_proxy_written, true);
    if (std::exchange(entry.has_changed, false) || lacks_proxy ||
        !is_registered_as(listed, entry.registration)) {
        entry.is_synced = false;
        const Call call =
            call_for(turn, entry, "/v1/agent/service/register", std::move(registration));
        return write(turn, id, call, true);
    }
    for (Json& check : missing) {
        check.set("ID", text_in(check, "CheckID"));
        check.remove("CheckID");
        check.set("ServiceID", id);
        write(turn, id, call_for(turn, entry, "/v1/agent/check/register", check), true);
    }
    if (missing.empty()) note_registered(turn, entry);
}

// The service is deregistered even if it is not listed, because the agent's token may lack
// permission to see it. While a late registration is possible, the record and the token stay, and
// the service is deregistered once more afterwards.
void ConsulServices::remove(Turn& turn, const std::string& id, const Entry& entry,
                            const Listing& listed) {
    // A Consul agent that has restarted no longer removes a sidecar with its service.
    const bool is_sidecar =
        listed.contains(id + sidecar_suffix) && !entries_.contains(id + sidecar_suffix);
    const bool is_listed = is_sidecar || listed.contains(id);
    Call call = call_for(
        turn, entry,
        "/v1/agent/service/deregister/" + percent_encoded(is_sidecar ? id + sidecar_suffix : id));
    // Every second attempt uses the agent's token, because the service's token may have expired.
    if (entry.failures % 2 == 1) call.token = agent_token(turn);
    const bool is_final = turn.now >= entry.may_register_until;
    ++open_steps_;
    send(turn, std::move(call), [=](Turn& later, ConsulServices& self, const Answer& answer) {
        Entry& same = self.entries_.at(id);
        const bool is_unknown = answer.error.contains("Unknown service") ||
                                answer.status == no_such_entry || answer.is_refusal();
        if (!answer.ok() && (is_listed || !is_unknown)) {
            SOMETIMES("consul_vault.deregistration_fails");
            self.note_failure(later, id, same, answer.failure().value());
        } else if (is_sidecar) {
            self.pass_within(later, {});
        } else if (same.desired == Entry::Desired::absent && !is_final) {
            SOMETIMES("consul_vault.deregistration_repeated");
            same.not_before = same.may_register_until;
        } else if (same.desired == Entry::Desired::absent) {
            if (answer.ok() && same.not_before != Instant{} &&
                same.not_before == same.may_register_until)
                SOMETIMES("consul_vault.late_registration_removed");
            if (same.token) later.parts.revocations.revoke(later, *same.token);
            later.remove(RecordKind::service, self.record_key(id));
            self.entries_.erase(id);
        }
        self.end_step(later);
    });
}

void ConsulServices::take(Turn& turn, const ScriptCheckEnded& input) {
    Entry& entry = entries_.at(input.target->instance_id);
    entry.unsent_results[consul_check_id(*input.target)] = check_update(input.result);
    send_results(turn, entry);
}

void ConsulServices::send_results(Turn& turn, Entry& entry) const {
    if (!entry.is_synced) return;
    const std::string id = text_in(entry.registration, "ID");
    for (const auto& result : std::exchange(entry.unsent_results, {})) {
        const std::string target = "/v1/agent/check/update/" + percent_encoded(result.first);
        send(turn, call_for(turn, entry, target, result.second),
             [id, result](Turn& later, ConsulServices& self, const Answer& answer) {
                 if (answer.ok() || !self.wants(id)) return;
                 later.warn("cannot report a script check's result yet: " + answer.error);
                 self.entries_.at(id).unsent_results.insert(result);
                 self.entries_.at(id).is_synced = false;
                 self.pass_within(later, status_pause);
             });
    }
}

void ConsulServices::take(Turn& turn, const ReadCheck& input) {
    status_requests_.push_back(
        {input.target->instance_id, consul_check_id(*input.target), input.id});
    if (std::exchange(is_reading_, true)) return;
    turn.after(read_at_ + status_pause - turn.now, [place = place_](Turn& later) {
        later.parts.services.at(place).read_statuses(later);
    });
}

void ConsulServices::read_statuses(Turn& turn) {
    // The client engine counts a probe as failed if it has no result within 30 seconds.
    constexpr Duration status_timeout_max = std::chrono::seconds{10};
    read_at_ = turn.now;
    const auto then = [](Turn& later, ConsulServices& self, const Answer& answer) {
        self.is_reading_ = false;
        const std::string error = listing_error(answer);
        Listing listed = by_id(answer.json);
        for (const StatusRequest& request : std::exchange(self.status_requests_, {})) {
            if (!error.empty()) {
                SOMETIMES("consul_vault.check_status_unreadable");
                later.effects.emplace_back(
                    CheckRead{request.id, {client::ProbeResult::Outcome::unknown, 0, error}});
                continue;
            }
            const Json& check = listed[request.check_id];
            if (check.is_null() && self.wants(request.instance_id) &&
                self.entries_.at(request.instance_id).is_synced)
                self.pass_within(later, {});
            later.effects.emplace_back(CheckRead{request.id, result_of_check(check)});
        }
    };
    send(turn, {"GET", "/v1/agent/checks", agent_token(turn), place_.second}, then,
         status_timeout_max);
}

}  // namespace drover::consul_vault
