// Turns the events of a run into notes, and links each to its causes: a task's exit causes a
// report, the report an entry, and the entry a change of the state. It changes nothing in the run.
#pragma once

#include <functional>
#include <map>

#include "sim/run/narration/descriptions.hpp"
#include "sim/run/narration/note.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class Narrator final : public Observer {
public:
    using Sink = std::function<void(World&, RunNote)>;
    explicit Narrator(Sink sink) : sink_{std::move(sink)} {}

    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& world) override;
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;
    void request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                      std::uint32_t server, const schema::Request& request) override;
    void request_closed(World& world, std::uint64_t id, const schema::Response* response) override;
    void step_performed(World& world, const Step& step,
                        std::optional<std::uint32_t> machine) override;
    void swarm_struck(World& world, const std::string& step) override;
    void machine_changed(World& world, std::uint32_t machine) override;
    void poll(World& world) override;

    // Adds the run's failure, if any. Its causes are the objects and machines that its message
    // names, and the partitions that are in effect.
    void conclude(World& world);

private:
    struct Subject {
        StateLine line;
        NoteId note{};
    };
    struct Sent {
        NoteId note{};
        Instant at{};
        std::optional<std::uint32_t> from;
    };

    NoteId add(World& world, RunNote note);
    void add_message(World& world, const ServerProcess& server, const server::SendMessage& effect);
    void add_task(World& world, const NodeProcess& node, const client::TaskKey& key,
                  const std::string& text);
    void add_entry(World& world, const ServerProcess& server, const raft::Entry& written);
    void change(World& world, const StateLine& line, RunNote note);
    void take_up(World& world, std::uint32_t server, const schema::Request& request,
                 const Sent& sent);
    void follow_state(World& world, const ServerProcess& server);
    void follow_removals(World& world, std::uint64_t before);
    void follow_partitions(const World& world);
    // Returns the partition that cuts the machine off from a server, or 0.
    [[nodiscard]] NoteId partition_of(std::optional<std::uint32_t> machine) const;
    [[nodiscard]] NoteId latest_of(const std::string& id) const;

    Sink sink_;
    NoteId count_{};
    std::optional<state::StateView> view_;  // the newest state
    std::uint64_t last_removal_{};          // the index of the latest entry that may remove objects
    std::map<std::string, Subject> subjects_;                            // by id
    std::map<std::uint64_t, Sent> requests_;                             // by ticket
    std::map<std::pair<std::uint32_t, std::uint64_t>, Sent> forwarded_;  // by sender and ticket
    std::map<std::string, NoteId> taken_up_;     // by the keys that a request shares with its entry
    std::map<std::uint64_t, NoteId> entries_;    // by index
    std::map<std::string, NoteId> task_events_;  // by allocation
    std::map<std::optional<std::uint32_t>, NoteId> faults_;  // the latest of each machine
    NoteId new_partition_{};                                 // its machines are not known yet
    std::map<std::uint32_t, NoteId> partitions_;             // by the machines that they cut off
};

// Writes a note as a line of the text trace.
void write_note_to_trace(World& world, const RunNote& note);

}  // namespace drover::sim
