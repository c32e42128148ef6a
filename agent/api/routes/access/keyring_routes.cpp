// /v1/operator/keyring: lists, rotates and removes root keys. Servers generate the keys, and no
// response contains key material.
#include <algorithm>
#include <utility>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

JsonValue root_key_metadata(const schema::RootKey& key) {
    return JsonValue::Object{{"KeyID", Uuid::from_raw(key.id()).value_or(Uuid{}).text()},
                             {"Algorithm", key.algorithm()},
                             {"CreateTime", key.create_time()},
                             {"CreateIndex", key.create_index()},
                             {"ModifyIndex", key.modify_index()},
                             {"State", key.state()},
                             {"PublishTime", key.publish_time()}};
}

void answer_root_keyring(Exchange& one, const schema::Response& response) {
    std::vector<schema::RootKey> keys{response.root_keys().keys().begin(),
                                      response.root_keys().keys().end()};
    std::ranges::stable_sort(keys, {}, [](const auto& key) { return key.create_time(); });
    one.answer(json_list(keys, root_key_metadata), &response);
}

void rotate_root_keyring(const ExchangePtr& exchange) {
    const auto full = exchange->truth("full");
    if (!full) return;
    const auto force = exchange->truth("force");
    if (!force) return;
    const auto publish_time = exchange->integer("publish_time", 0);
    if (!publish_time) return;
    if (*publish_time < 0)
        return exchange->fail(400, "publish_time is negative; give Unix nanoseconds");
    auto request = exchange->envelope();
    schema::RootKeyChange& change = *request->mutable_change_root_key();
    change.set_full(*full);
    change.set_force(*force);
    change.mutable_add()->set_algorithm(exchange->text("algo"));
    change.mutable_add()->set_publish_time(*publish_time);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue added;
        for (schema::RootKey key : response.root_keys().keys()) {
            // Nomad returns 0 for these indexes, and its clients pass that value to a blocking
            // query of the key list.
            key.clear_create_index();
            key.clear_modify_index();
            added = root_key_metadata(key);
        }
        one.answer(JsonValue::Object{{"Key", added}, {"Index", response.index()}}, &response);
    });
}

void remove_root_key(const ExchangePtr& exchange, const std::string& id) {
    const auto raw = raw_id(id);
    if (!raw)
        return exchange->fail(400, "the root key's id " + drover::quoted(id) + " is not a UUID");
    const auto force = exchange->truth("force");
    if (!force) return;
    auto request = exchange->envelope();
    request->mutable_change_root_key()->set_remove(*raw);
    request->mutable_change_root_key()->set_force(*force);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(JsonValue::Object{{"Index", response.index()}}, &response);
    });
}

}  // namespace

Routes keyring_routes() {
    return {
        {on_get, "/v1/operator/keyring/keys",
         read_all<&schema::Query::mutable_list_root_keys, answer_root_keyring>, "keyring-read"},
        {on_write, "/v1/operator/keyring/rotate", rotate_root_keyring, "keyring-rotate"},
        {on_delete, "/v1/operator/keyring/key/{id}", remove_root_key, "keyring-delete"},
    };
}

}  // namespace drover::agent
