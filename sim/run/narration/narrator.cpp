#include "sim/run/narration/narrator.hpp"

#include "engine/base/duration.hpp"
#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using NoteKind = RunNote::Kind;

constexpr Duration notable_wait = std::chrono::seconds{1};

std::string rounded_text(Duration time) {
    return duration_text(std::chrono::round<std::chrono::milliseconds>(time));
}

// A node's requests have no id, so its reports are recognized by their content.
template <class RequestOrEntry>
std::vector<std::string> link_keys(const RequestOrEntry& message) {
    std::vector<std::string> keys;
    const auto add = [&](const auto& reports) {
        for (const schema::Allocation& one : reports)
            keys.push_back(one.id() + one.client_status());
    };
    add(message.update_allocations().allocations());
    if constexpr (std::is_same_v<RequestOrEntry, schema::Entry>)
        add(message.update_allocations().with_known_tasks());
    if (message.has_register_node()) keys.push_back(message.register_node().node().id());
    if (!message.request_id().empty()) keys.push_back(message.request_id());
    return keys;
}

bool is_routine(const schema::Request& request) {
    return request.has_query() || request.has_update_node_status();
}

// Of many candidates, the latest ones are the likeliest causes.
void add_latest(std::vector<NoteId>& causes, std::vector<NoteId> candidates) {
    const std::size_t most = causes.size() + 3;
    std::ranges::sort(candidates, std::greater{});
    for (const NoteId id : candidates) {
        if (causes.size() < most && std::ranges::count(causes, id) == 0) causes.push_back(id);
    }
}

}  // namespace

NoteId Narrator::add(World& world, RunNote note) {
    const NoteId id = note.kind == NoteKind::routine ? 0 : ++count_;
    note.at = world.now();
    std::erase(note.causes, 0);
    sink_(world, std::move(note));
    return id;
}

NoteId Narrator::latest_of(const std::string& id) const {
    const auto found = subjects_.find(id);
    return found == subjects_.end() ? 0 : found->second.note;
}

void Narrator::change(World& world, const StateLine& line, RunNote note) {
    Subject& subject = subjects_[line.id];
    if (subject.line.text == line.text) return;
    note.text = line.text;
    note.table = line.table;
    note.subject = line.name;
    note.job = line.job;
    if (note.kind == NoteKind::state) note.causes.push_back(subject.note);
    subject = {line, add(world, std::move(note))};
}

void Narrator::machine_changed(World& world, std::uint32_t machine) {
    change(world, machine_line(world, machine),
           {NoteKind::machine, machine, {}, {faults_[machine], partition_of(machine)}});
}

// A step is announced before it acts, so its cuts show only at the next step or poll.
void Narrator::follow_partitions(const World& world) {
    const auto is_cut_off = [&](Endpoint machine) {
        return std::ranges::any_of(world.servers, [&](const ServerProcess& server) {
            return world.network.cut_either_way(machine, server.number());
        });
    };
    std::erase_if(partitions_, [&](const auto& one) { return !is_cut_off(one.first); });
    const NoteId partition = std::exchange(new_partition_, 0);
    for (Endpoint machine = 0; partition != 0 && machine < world.hardware.size(); ++machine) {
        if (is_cut_off(machine)) partitions_.try_emplace(machine, partition);
    }
}

NoteId Narrator::partition_of(std::optional<std::uint32_t> machine) const {
    const auto found = machine ? partitions_.find(*machine) : partitions_.end();
    return found == partitions_.end() ? 0 : found->second;
}

// The end of a node's pause has no hook.
void Narrator::poll(World& world) {
    follow_partitions(world);
    for (std::size_t node = 0; node < world.nodes.size(); ++node) {
        if (world.nodes[node].resumes_at() != Instant{})
            machine_changed(world, world.endpoint_of_node(node));
    }
}

void Narrator::step_performed(World& world, const Step& step,
                              std::optional<std::uint32_t> machine) {
    RunNote note{NoteKind::fault, machine, step.text};
    note.length = step.lasting.value_or(step.restart.value_or(Duration{}));
    faults_[machine] = add(world, std::move(note));
    follow_partitions(world);
    if (step.verb->impact == Impact::partition) new_partition_ = faults_[machine];
}

void Narrator::swarm_struck(World& world, const std::string& text) {
    const Step step = read_own_step(text, world.scenario);
    if (step.targets.size() != 1 || step.targets[0].number == 0)
        return step_performed(world, step, std::nullopt);
    const std::uint32_t number = step.targets[0].number - 1;
    step_performed(world, step,
                   step.targets[0].means_nodes() ? world.endpoint_of_node(number) : number);
}

void Narrator::add_task(World& world, const NodeProcess& node, const client::TaskKey& key,
                        const std::string& text) {
    if (!view_) return;
    NoteId& latest = task_events_[key.allocation.raw()];
    const Endpoint machine =
        world.endpoint_of_node(static_cast<std::size_t>(&node - world.nodes.data()));
    latest = add(
        world, {NoteKind::task,
                machine,
                "task " + key.task + " of " + allocation_label(*view_, key.allocation) + " " + text,
                {latest, latest_of(key.allocation.text())}});
}

void Narrator::task_started(World& world, const NodeProcess& node,
                            const schema::Allocation& /*allocation*/, const client::TaskKey& key) {
    add_task(world, node, key, "starts, attempt " + std::to_string(key.attempt));
}

void Narrator::task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                          const client::ExitStatus& status) {
    add_task(world, node, key,
             status.signal != 0 ? "is stopped by signal " + std::to_string(status.signal)
                                : "exits with " + std::to_string(status.exit_code));
}

void Narrator::request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                            std::uint32_t server, const schema::Request& request) {
    if (is_routine(request) || !view_) {
        add(world, {NoteKind::routine, from, std::string{kind_name(message_kind(request))}});
        return;
    }
    RunNote note{NoteKind::request, from, request_text(*view_, request)};
    note.receiver = server;
    for (const auto& one : request.update_allocations().allocations())
        note.causes.push_back(task_events_[one.id()]);
    requests_[id] = {add(world, std::move(note)), world.now(), from};
}

void Narrator::request_closed(World& world, std::uint64_t id, const schema::Response* response) {
    const auto sent = requests_.find(id);
    if (sent == requests_.end()) return;
    if (response == nullptr || response->has_failure()) {
        add(world, {NoteKind::request,
                    sent->second.from,
                    response == nullptr ? "the request gets no answer"
                                        : "the request fails: " + response->failure().message(),
                    {sent->second.note, partition_of(sent->second.from)}});
    }
    if (response != nullptr) requests_.erase(sent);  // an unanswered one may still be taken up
}

void Narrator::take_up(World& world, std::uint32_t server, const schema::Request& request,
                       const Sent& sent) {
    NoteId id = sent.note;
    if (const Duration wait = world.now() - sent.at; wait >= notable_wait) {
        RunNote note{NoteKind::wait,
                     server,
                     "takes up a request that has waited " + rounded_text(wait) + ": " +
                         request_text(world.servers[server].view(), request),
                     {sent.note, faults_[server], faults_[std::nullopt]}};
        note.length = wait;
        id = add(world, std::move(note));
    }
    for (const std::string& key : link_keys(request)) taken_up_[key] = id;
}

void Narrator::step_begins(World& world, const ServerProcess& server,
                           std::span<const server::Input> inputs) {
    for (const server::Input& input : inputs) {
        if (const auto* const direct = std::get_if<server::RequestReceived>(&input)) {
            const auto sent = requests_.find(direct->ticket.value());
            if (sent != requests_.end())
                take_up(world, server.number(), *direct->request, sent->second);
        }
        const auto* const peer = std::get_if<server::PeerMessageReceived>(&input);
        const auto* const forwarded =
            peer == nullptr ? nullptr : std::get_if<server::ForwardedRequest>(&peer->message);
        if (forwarded == nullptr) continue;
        if (const auto sent =
                forwarded_.extract({server_number(peer->from), forwarded->ticket.value()}))
            take_up(world, server.number(), *forwarded->request, sent.mapped());
    }
}

void Narrator::add_message(World& world, const ServerProcess& server,
                           const server::SendMessage& effect) {
    RunNote note{NoteKind::message, server.number(),
                 std::string{kind_name(message_kind(effect.message))}};
    note.receiver = server_number(effect.to);
    const auto* const forwarded = std::get_if<server::ForwardedRequest>(&effect.message);
    if (note.text.starts_with("heartbeat") || note.text.starts_with("read-index") ||
        note.text == "forwarded-response" ||
        (forwarded != nullptr && is_routine(*forwarded->request)))
        note.kind = NoteKind::routine;
    if (forwarded == nullptr || note.kind == NoteKind::routine) {
        add(world, std::move(note));
        return;
    }
    for (const std::string& key : link_keys(*forwarded->request))
        note.causes.push_back(taken_up_[key]);
    forwarded_[{server.number(), forwarded->ticket.value()}] = {add(world, std::move(note)),
                                                                world.now(), server.number()};
}

void Narrator::add_entry(World& world, const ServerProcess& server, const raft::Entry& written) {
    if (!server.is_elected() || written.term != server.term()) return;
    schema::Entry entry;
    const bool is_command = written.kind == raft::EntryKind::normal &&
                            entry.ParseFromString(std::string{written.payload()});
    RunNote note{NoteKind::entry, server.number(),
                 "entry " + std::to_string(written.index.value()) + ", " +
                     (is_command ? entry_text(server.view(), entry) : "membership change")};
    for (const std::string& key : link_keys(entry)) {
        if (const auto request = taken_up_.extract(key)) note.causes.push_back(request.mapped());
    }
    if (entry.has_apply_plan())
        note.causes.push_back(
            latest_of(state::to_uuid(entry.apply_plan().plan().evaluation_id()).text()));
    if (const auto node =
            server.view().node(state::to_uuid(entry.change_node_status().node_id()))) {
        note.causes.push_back(latest_of(node->name()));
        for (const auto& [machine, partition] : partitions_) {
            if (world.machine_name(machine) == node->name()) note.causes.push_back(partition);
        }
    }
    if (entry.has_reap() || entry.has_deregister_job() || entry.has_purge_node() ||
        entry.has_restore_state())
        last_removal_ = written.index.value();
    entries_[written.index.value()] = add(world, std::move(note));
}

void Narrator::server_stepped(World& world, const ServerProcess& server,
                              const std::vector<server::Effect>& effects) {
    machine_changed(world, server.number());
    for (const server::Effect& effect : effects) {
        if (const auto* const sent = std::get_if<server::SendMessage>(&effect))
            add_message(world, server, *sent);
        if (const auto* const report = std::get_if<server::Report>(&effect))
            add(world, {NoteKind::log, server.number(), report->text});
        if (const auto* const log = std::get_if<server::WriteLog>(&effect)) {
            for (const raft::Entry& entry : log->write.entries) add_entry(world, server, entry);
        }
    }
    follow_state(world, server);
}

void Narrator::follow_state(World& world, const ServerProcess& server) {
    const std::uint64_t before = view_ ? view_->applied_index() : 0;
    if (view_ && server.view().applied_index() <= before) return;
    view_ = server.view();
    for (const StateLine& line : state_lines(*view_, before))
        change(world, line, {NoteKind::state, std::nullopt, {}, {entries_[line.modify_index]}});
    follow_removals(world, before);
}

// Any change to their tables may remove claims and variables.
void Narrator::follow_removals(World& world, std::uint64_t before) {
    const auto removal_in = [&](std::string_view table) {
        return std::max(last_removal_, last_data_change(*view_, table));
    };
    if (std::max(removal_in("claims"), removal_in("variables")) <= before) return;
    for (const auto& [id, subject] : subjects_) {
        const std::uint64_t removal = removal_in(subject.line.table);
        if (removal <= before || subject.line.modify_index == 0 || subject.line.text == "removed" ||
            is_stored(*view_, subject.line))
            continue;
        StateLine removed = subject.line;
        removed.text = "removed";
        change(world, removed, {NoteKind::state, std::nullopt, {}, {entries_[removal]}});
    }
}

void Narrator::servers_replaced(World& /*world*/) {
    view_.reset();
    last_removal_ = 1;
}

void Narrator::conclude(World& world) {
    if (!world.failure()) return;
    const std::string& message = world.failure()->message;
    const auto says = [&](const std::string& text) { return message.find(text) != message.npos; };
    std::vector<NoteId> by_id, by_name, by_alias;
    for (const auto& [id, subject] : subjects_) {
        const StateLine& line = subject.line;
        if (says(id)) by_id.push_back(subject.note);
        if (std::ranges::any_of(line.aliases, says)) by_alias.push_back(subject.note);
        if (line.table == "servers" && says("server " + id.substr(id.find('-') + 1)))
            by_name.push_back(subject.note);
        if (!line.job.empty() && line.table != "evaluations" &&
            (says("job " + line.job) || says("(" + line.job + ")") || says(line.job + ".")))
            by_name.push_back(subject.note);
    }
    std::vector<NoteId> objects = by_id.empty() ? by_name : by_id, partitions, causes;
    if (objects.empty() && by_alias.empty()) {
        for (const auto& [machine, fault] : faults_) objects.push_back(fault);
    }
    follow_partitions(world);
    for (const auto& [machine, partition] : partitions_) partitions.push_back(partition);
    for (const auto& candidates : {objects, by_alias, partitions}) add_latest(causes, candidates);
    add(world,
        {NoteKind::violation, std::nullopt, world.failure()->check + ": " + message, causes});
}

void write_note_to_trace(World& world, const RunNote& note) {
    // The trace has its own lines for these.
    if (note.kind == NoteKind::routine || note.kind == NoteKind::log) return;
    std::string actor = note.subject;
    if (actor.empty() && note.machine) actor = world.machine_name(*note.machine);
    if (note.receiver)
        actor += (actor.empty() ? "to " : " to ") + world.machine_name(*note.receiver);
    world.trace.remark(
        note.at, "note." + std::string{note_kind_names[static_cast<std::size_t>(note.kind)]},
        note.machine ? *note.machine + 1 : 0, actor.empty() ? note.text : actor + ": " + note.text);
}

}  // namespace drover::sim
