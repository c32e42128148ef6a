#include "sim/script/workloads/variables.hpp"

#include <string>
#include <utility>

#include "engine/schema/request.pb.h"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration variable_request_timeout = std::chrono::seconds{8};

void ask_as_server(World& world, std::uint32_t server, schema::Request request, OnAnswer then) {
    request.mutable_authentication()->mutable_vouched()->set_server(true);
    world.requests.ask(world, std::nullopt, server,
                       std::make_shared<const schema::Request>(std::move(request)),
                       variable_request_timeout, std::move(then));
}

schema::Request new_key_request(const Uuid& id, std::string_view material) {
    schema::Request request;
    request.mutable_change_root_key()->mutable_add()->set_id(id.raw());
    request.mutable_change_root_key()->mutable_add()->set_material(std::string{material});
    return request;
}

}  // namespace

VariableWriters::VariableWriters(const Scenario& scenario, const Prng& root)
    : writers_{clients_of(scenario.clients, "variable-writer")},
      prng_{root.stream("variable writers")} {}

void VariableWriters::start(World& world) {
    for (std::size_t i = 0; i < writers_.size(); ++i) act_later(world, i);
}

void VariableWriters::act_later(World& world, std::size_t writer) {
    const Duration interval = writers_[writer].interval;
    world.after(prng_.between(interval / 2, interval * 3 / 2),
                [writer](World& later) { later.part<VariableWriters>().act(later, writer); });
}

void VariableWriters::act(World& world, std::size_t writer) {
    if (world.part<Workload>().stopped()) return;
    if (world.part<Workload>().resting()) return act_later(world, writer);
    const auto server = static_cast<std::uint32_t>(prng_.below(world.servers.size()));
    const std::optional<schema::RootKey>& key = world.servers[server].keys().active_key();
    const std::string path = "secret/" + std::to_string(prng_.below(writers_[writer].keys));
    schema::Request request;
    if (!key) {
        request = new_key_request(Uuid::mint(world.wall(), prng_), plain_material);
        request.mutable_change_root_key()->set_only_first(true);
    } else if (prng_.chance(1, 8)) {
        request.mutable_query()->set_variable(path);
    } else if (prng_.chance(1, 16)) {
        request.mutable_query()->mutable_list_variables();
    } else {
        schema::VariableChange& change = *request.mutable_change_variable();
        change.mutable_variable()->set_path(path);
        if (prng_.chance(1, 8)) {
            change.set_operation(schema::VariableChange::REMOVE);
        } else {
            change.mutable_variable()->set_key_id(key->id());
            change.mutable_variable()->set_sealed(key->id() + std::to_string(++last_value_));
        }
    }
    ask_as_server(world, server, std::move(request), [writer](World& later, const Answer& answer) {
        if (answer.response && answer.response->has_variable_written())
            later.marks.add("variable.written");
        later.part<VariableWriters>().act_later(later, writer);
    });
}

// The new key is protected as the active one is.
void VariableWriters::rotate_key(World& world, std::uint32_t server, bool full) {
    const std::optional<schema::RootKey>& key = world.servers[server].keys().active_key();
    if (!key) return;
    schema::Request request = new_key_request(Uuid::mint(world.wall(), prng_), key->material());
    request.mutable_change_root_key()->set_full(full);
    ask_as_server(world, server, std::move(request), [](World& later, const Answer& answer) {
        if (answer.response)
            later.marks.add_decision("key.rotated", answer.response->has_failure());
    });
}

}  // namespace drover::sim
