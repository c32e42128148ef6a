// See consul_services.hpp.
#include "agent/client/consul_vault/consul_services.hpp"

#include <algorithm>
#include <utility>

#include "agent/client/consul_vault/consul_registration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::agent::external {
namespace {

// Services are reconciled at least this often, which repairs a Consul agent that has lost its
// state.
constexpr Duration audit_pause = std::chrono::seconds{10};
constexpr Duration status_pause = std::chrono::seconds{1};
constexpr int forbidden = 403;
constexpr int no_such_entry = 404;

// The members are copied into a map, because a lookup in a JSON object is a linear search.
std::map<std::string, Json> by_id(const Json& listing) {
    return {members_of(listing).begin(), members_of(listing).end()};
}

std::string listing_error(const Answer& answer) {
    if (!answer.ok() || answer.json.is_null() || answer.json.object()) return answer.error;
    return "Consul's list is no JSON object";
}

}  // namespace

ConsulServices::ConsulServices(const Context& around, Logins& logins, const ConsulCluster& cluster,
                               std::string space)
    : context_{around},
      logins_{logins},
      cluster_{cluster},
      space_{std::move(space)},
      records_{records_in(around)} {}

Records ConsulServices::records_in(const Context& around) {
    return Records{around.folder / "services"};
}

std::string ConsulServices::record_key(const std::string& id) const {
    return cluster_.name + '\0' + space_ + '\0' + id;
}

void ConsulServices::restore(const Json& record) {
    entries_[text_in(record, "ID")] = {.allocation = text_in(record, "Allocation"),
                                       .token = Token::of(member(record, "Token")),
                                       .is_recorded = true};
}

void ConsulServices::withdraw(Entry& entry) {
    if (std::exchange(entry.desired, Entry::Desired::absent) == Entry::Desired::absent) return;
    entry.is_synced = false;
    entry.not_before = {};
    pass_within({});
}

void ConsulServices::announce(const Uuid& allocation,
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
        if (entry.token) pass_within({});
        if (!entry.token) log_in(instance->id, entry);
    }
    for (auto& [id, entry] : entries_) {
        if (entry.allocation == allocation_id && !desired_ids.contains(id)) withdraw(entry);
    }
}

void ConsulServices::withdraw_all_but(const std::set<std::string>& allocations) {
    for (auto& [id, entry] : entries_) {
        if (!allocations.contains(entry.allocation)) withdraw(entry);
    }
}

bool ConsulServices::wants(const std::string& instance_id) const {
    const auto found = entries_.find(instance_id);
    return found != entries_.end() && found->second.desired == Entry::Desired::present;
}

Call ConsulServices::call_for(const Entry& entry, std::string target, Json body) const {
    const bool has_own = entry.token && !entry.token->secret.empty();
    return {"PUT", std::move(target), has_own ? entry.token->secret : cluster_.token, space_,
            std::move(body)};
}

// The record is saved before the service is registered, so a killed agent never leaves an untracked
// service in Consul.
void ConsulServices::log_in(const std::string& id, Entry& entry) {
    if (std::exchange(entry.is_logging_in, true)) return;
    logins_.log_in(cluster_, space_, entry.workload, [this, id](const Result<Token>& token) {
        const auto found = entries_.find(id);
        if (found == entries_.end() || !std::exchange(found->second.is_logging_in, false)) {
            if (token) logins_.retire(*token);
            return;
        }
        Entry& same = found->second;
        if (!token) return note_failure(id, same, token.error().message);
        same.token = *token;
        same.is_recorded = true;
        records_.save(
            record_key(id),
            Json::Object{{"ID", id}, {"Allocation", same.allocation}, {"Token", token->json()}});
        pass_within({});
    });
}

void ConsulServices::note_failure(const std::string& id, Entry& entry, const std::string& error) {
    const bool is_wanted = entry.desired == Entry::Desired::present;
    context_.warnings.warn("service " + id + " is not " + (is_wanted ? "registered" : "removed") +
                           " yet: " + error);
    const Duration pause = pause_after(++entry.failures, audit_pause);
    entry.not_before = io::now() + pause;
    entry.is_synced = false;
    pass_within(pause);
}

void ConsulServices::pass_within(Duration pause) {
    const Instant now = io::now();
    pass_due_ = std::min(pass_due_, now + pause);
    if (open_steps_ != 0) return;  // the running pass sets the timer when it ends
    context_.loop.cancel(pass_timer_);
    pass_timer_ = context_.loop.after(pass_due_ - now, [this] { begin_pass(); });
}

void ConsulServices::end_step() {
    if (--open_steps_ == 0 && !entries_.empty()) pass_within(audit_pause);
}

void ConsulServices::begin_pass() {
    pass_due_ = Instant::max();
    open_steps_ = 1;
    const auto read = [this](const char* target, std::function<void(const Json&)> then) {
        context_.loop.send(cluster_.endpoint, {"GET", target, cluster_.token, space_},
                           [this, then](const Answer& answer) {
                               const std::string error = listing_error(answer);
                               if (error.empty()) return then(answer.json);
                               context_.warnings.warn("services are not up to date: " + error);
                               pass_within(pause_after(++failed_passes_, audit_pause / 2));
                               end_step();
                           });
    };
    read("/v1/agent/services", [this, read](const Json& services) {
        read("/v1/agent/checks", [this, services](const Json& checks) {
            failed_passes_ = 0;
            compare(services, checks);
            end_step();
        });
    });
}

void ConsulServices::compare(const Json& services, const Json& checks) {
    Listing listed = by_id(services);
    std::map<std::string, std::set<std::string>> checks_of;
    for (const auto& [id, check] : members_of(checks)) {
        if (id.starts_with("_nomad-check-")) checks_of[text_in(check, "ServiceID")].insert(id);
    }
    const Instant now = io::now();
    std::erase_if(entries_, [](const auto& one) {
        return one.second.desired == Entry::Desired::absent && !one.second.is_recorded;
    });
    for (auto& [id, entry] : entries_) {
        if (entry.desired == Entry::Desired::undecided) continue;
        if (entry.not_before > now) {
            pass_within(entry.not_before - now);
        } else if (entry.desired == Entry::Desired::absent) {
            remove(id, entry, listed.contains(id));
        } else if (!entry.token) {
            log_in(id, entry);
        } else {
            put(id, entry, listed[id], std::move(checks_of[id]));
        }
    }
}

void ConsulServices::write(const std::string& id, Call call,
                           std::function<void(Entry&)> on_written) {
    ++open_steps_;
    context_.loop.send(cluster_.endpoint, std::move(call), [=, this](const Answer& answer) {
        Entry& entry = entries_.at(id);
        if (answer.ok()) {
            entry.failures = 0;
            if (on_written) on_written(entry);
        } else {
            // "Not found" means that Consul has lost the token, or that the token has not reached
            // every server yet. The token is therefore replaced only after repeated failures.
            const bool is_lost =
                answer.status == forbidden && answer.error.find("not found") != std::string::npos;
            if (is_lost && entry.failures > 1 && entry.token)
                logins_.retire(*std::exchange(entry.token, {}));
            entry.has_changed = true;
            note_failure(id, entry, answer.error);
        }
        end_step();
    });
}

void ConsulServices::put(const std::string& id, Entry& entry, const Json& listed,
                         std::set<std::string> listed_checks) {
    std::vector<Json> missing;
    for (const Json& check : items_of(member(entry.registration, "Checks"))) {
        if (listed_checks.erase(text_in(check, "CheckID")) == 0) missing.push_back(check);
    }
    for (const std::string& check : listed_checks)
        write(id, call_for(entry, "/v1/agent/check/deregister/" + escaped(check)));
    const auto on_written = [this](Entry& same) {
        same.is_synced = same.desired == Entry::Desired::present && !same.has_changed;
        send_results(same);
    };
    if (std::exchange(entry.has_changed, false) || !is_registered_as(listed, entry.registration)) {
        entry.is_synced = false;
        return write(id, call_for(entry, "/v1/agent/service/register", entry.registration),
                     on_written);
    }
    for (Json& check : missing) {
        check.set("ID", text_in(check, "CheckID"));
        check.remove("CheckID");
        check.set("ServiceID", id);
        write(id, call_for(entry, "/v1/agent/check/register", check), on_written);
    }
    if (missing.empty()) on_written(entry);
}

// The service is deregistered even if it is not listed, because the agent's token may lack
// permission to see it.
void ConsulServices::remove(const std::string& id, Entry& entry, bool is_listed) {
    Call call = call_for(entry, "/v1/agent/service/deregister/" + escaped(id));
    // Every second attempt uses the agent's token, because the service's token may have expired.
    if (entry.failures % 2 == 1) call.token = cluster_.token;
    ++open_steps_;
    context_.loop.send(cluster_.endpoint, std::move(call), [=, this](const Answer& answer) {
        Entry& same = entries_.at(id);
        const bool is_unknown = answer.error.find("Unknown service") != std::string::npos ||
                                answer.status == no_such_entry || answer.is_refusal();
        if (!answer.ok() && (is_listed || !is_unknown)) {
            note_failure(id, same, answer.error);
        } else if (same.desired == Entry::Desired::absent) {
            if (same.token) logins_.retire(*same.token);
            records_.remove(record_key(id));
            entries_.erase(id);
        }
        end_step();
    });
}

void ConsulServices::report_script_result(const client::CheckTarget& target,
                                          const client::ProbeResult& result) {
    Entry& entry = entries_.at(target.instance_id);
    entry.unsent_results[consul_check_id(target)] = check_update(result);
    send_results(entry);
}

void ConsulServices::send_results(Entry& entry) {
    if (!entry.is_synced) return;
    for (const auto& [check, update] : std::exchange(entry.unsent_results, {})) {
        const Call call = call_for(entry, "/v1/agent/check/update/" + escaped(check), update);
        context_.loop.send(cluster_.endpoint, call,
                           [this, id = text_in(entry.registration, "ID"),
                            untold = std::pair{check, update}](const Answer& answer) {
                               if (answer.ok() || !wants(id)) return;
                               context_.warnings.warn(
                                   "cannot report a script check's result yet: " + answer.error);
                               entries_.at(id).unsent_results.insert(untold);
                               entries_.at(id).is_synced = false;
                               pass_within(status_pause);
                           });
    }
}

void ConsulServices::ask_status(const client::CheckTarget& target, OnResult then) {
    status_requests_.push_back({target.instance_id, consul_check_id(target), std::move(then)});
    if (std::exchange(is_reading_, true)) return;
    context_.loop.after(read_at_ + status_pause - io::now(), [this] { read_statuses(); });
}

void ConsulServices::read_statuses() {
    // The engine counts a probe as failed if it has no result within 30 seconds.
    constexpr Duration status_timeout_max = std::chrono::seconds{10};
    Endpoint endpoint = cluster_.endpoint;
    endpoint.timeout = std::min(endpoint.timeout, status_timeout_max);
    read_at_ = io::now();
    const Call call{"GET", "/v1/agent/checks", cluster_.token, space_};
    context_.loop.send(endpoint, call, [this](const Answer& answer) {
        is_reading_ = false;
        const std::string error = listing_error(answer);
        Listing listed = by_id(answer.json);
        for (const StatusRequest& question : std::exchange(status_requests_, {})) {
            if (!error.empty()) {
                question.then({client::ProbeResult::Outcome::unknown, 0, error});
                continue;
            }
            const Json& check = listed[question.check_id];
            if (check.is_null() && wants(question.instance_id) &&
                entries_.at(question.instance_id).is_synced)
                pass_within({});
            question.then(result_of_check(check));
        }
    });
}

}  // namespace drover::agent::external
