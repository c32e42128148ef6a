// /v1/vars and /v1/var/:path. The server encrypts and decrypts the items.
#include <map>
#include <utility>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

using VariableOperation = schema::VariableChange::Operation;

JsonValue variable_metadata(const schema::Variable& variable) {
    JsonValue json = JsonValue::Object{
        {"Namespace", variable.namespace_()},     {"Path", variable.path()},
        {"CreateIndex", variable.create_index()}, {"ModifyIndex", variable.modify_index()},
        {"CreateTime", variable.create_time()},   {"ModifyTime", variable.modify_time()}};
    if (!variable.has_lock()) return json;
    const schema::VariableLock& lock = variable.lock();
    json.set("Lock", JsonValue::Object{{"ID", lock.id()},
                                       {"TTL", duration_text(Duration{lock.ttl()})},
                                       {"LockDelay", duration_text(Duration{lock.lock_delay()})}});
    return json;
}

JsonValue whole_variable(const schema::Variable& variable) {
    JsonValue::Object items;
    for (const auto& item : variable.items()) items.emplace_back(item.key(), item.value());
    JsonValue json = variable_metadata(variable);
    if (!items.empty()) json.set("Items", std::move(items));
    return json;
}

Result<std::string> variable_text(const JsonValue& json, const std::string& name) {
    const JsonValue* const value = member_of(json, name);
    if (value == nullptr) return std::string{};
    if (value->text() != nullptr) return *value->text();
    return fail(Errc::invalid_argument, name + ": expected a string, got " + value->kind());
}

Result<std::int64_t> lock_time(const JsonValue& lock, const std::string& name) {
    const JsonValue* const value = member_of(lock, name);
    if (value != nullptr && value->integer() != nullptr) return *value->integer();
    const auto text = variable_text(lock, name);
    if (!text) return tl::unexpected{text.error()};
    if (text->empty()) return 0;
    if (const auto time = parse_duration(*text)) return time->count();
    return fail(Errc::invalid_argument, "Lock." + name + ": " + drover::quoted(*text) +
                                            " is not a duration such as \"15s\"");
}

Result<void> read_variable_lock(const JsonValue& json, schema::VariableLock& lock) {
    constexpr std::size_t lock_id_max = 128;
    if (json.object() == nullptr) return fail(Errc::invalid_argument, "Lock: expected an object");
    const auto id = variable_text(json, "ID");
    if (!id) return tl::unexpected{id.error()};
    if (id->size() > lock_id_max)
        return fail(Errc::invalid_argument, "Lock.ID: expected at most 128 characters");
    const auto ttl = lock_time(json, "TTL");
    const auto delay = lock_time(json, "LockDelay");
    if (!ttl || !delay) return tl::unexpected{(ttl ? delay : ttl).error()};
    lock.set_id(*id);
    lock.set_ttl(*ttl);
    lock.set_lock_delay(*delay);
    return {};
}

// Errors name an item's key, but never its value.
Result<void> read_variable_items(const JsonValue& json, schema::Variable& variable) {
    if (json.object() == nullptr) return fail(Errc::invalid_argument, "Items: expected an object");
    std::map<std::string, std::string> sorted;
    for (const auto& [key, value] : *json.object()) {
        if (value.text() == nullptr) {
            return fail(Errc::invalid_argument,
                        "item " + drover::quoted(key) + ": expected a string, got " + value.kind());
        }
        sorted[key] = *value.text();
    }
    for (auto& [key, value] : sorted) {
        schema::StringPair& item = *variable.add_items();
        item.set_key(key);
        item.set_value(std::move(value));
    }
    return {};
}

Result<void> read_variable_body(const JsonValue& body, schema::Variable& variable) {
    if (body.object() == nullptr)
        return fail(Errc::invalid_argument, "the body is not a JSON object");
    const auto namespace_ = variable_text(body, "Namespace");
    if (!namespace_) return tl::unexpected{namespace_.error()};
    variable.set_namespace_(*namespace_);
    if (const JsonValue* const lock = member_of(body, "Lock")) {
        if (auto read = read_variable_lock(*lock, *variable.mutable_lock()); !read) return read;
    }
    const JsonValue* const items = member_of(body, "Items");
    return items == nullptr ? Result<void>{} : read_variable_items(*items, variable);
}

Result<void> read_variable_parameters(const Exchange& exchange, schema::VariableChange& change) {
    int lock_operations = 0;
    for (const auto& [name, operation] :
         {std::pair{"lock-acquire", schema::VariableChange::ACQUIRE},
          std::pair{"lock-renew", schema::VariableChange::RENEW},
          std::pair{"lock-release", schema::VariableChange::RELEASE}}) {
        if (exchange.is_delete() || exchange.parameter(name) == nullptr) continue;
        change.set_operation(operation);
        ++lock_operations;
    }
    if (lock_operations > 1) return fail(Errc::invalid_argument, "multiple lock operations");
    const std::string cas = exchange.text("cas");
    if (cas.empty()) return {};
    if (lock_operations != 0)
        return fail(Errc::invalid_argument, "CAS can't be used with lock operations");
    const auto index = parse_number<std::uint64_t>(cas);
    if (!index) {
        return fail(Errc::invalid_argument,
                    "can not parse cas: " + drover::quoted(cas) + " is not a modify index");
    }
    change.set_check_index(*index);
    return {};
}

void answer_variable_with(const Exchange& exchange, unsigned status, std::string body,
                          std::uint64_t index) {
    io::HttpFields headers{{"X-Nomad-Index", std::to_string(index)}};
    if (!body.empty()) headers.emplace_back("Content-Type", "application/json");
    exchange.responder().respond({status, std::move(headers), std::move(body)});
}

void answer_variable_change(Exchange& one, VariableOperation operation,
                            const schema::Response& response) {
    const schema::Variable& variable = response.variable_written().variable();
    if (response.variable_written().conflict()) {
        if (operation == schema::VariableChange::RENEW) {
            return one.fail(409,
                            "attempting to modify locked variable: the lock of this ID has expired "
                            "or was released; acquire it again");
        }
        return answer_variable_with(
            one, 409, schema::print_json(whole_variable(variable), one.wants_pretty()),
            variable.modify_index());
    }
    if (operation == schema::VariableChange::REMOVE)
        return answer_variable_with(one, 204, {}, response.index());
    one.answer(operation == schema::VariableChange::RENEW ? variable_metadata(variable)
                                                          : whole_variable(variable),
               &response);
}

void change_variable_at(const ExchangePtr& exchange, const std::string& path) {
    auto request = exchange->envelope();
    schema::VariableChange& change = *request->mutable_change_variable();
    change.mutable_variable()->set_path(path);
    if (exchange->is_delete()) change.set_operation(schema::VariableChange::REMOVE);
    auto read = read_variable_parameters(*exchange, change);
    if (read && exchange->is_write()) {
        const auto body = exchange->body();
        if (!body) return;
        read = read_variable_body(*body, *change.mutable_variable());
    }
    if (!read) return exchange->fail(400, read.error().message);
    const VariableOperation operation = change.operation();
    exchange->ask(std::move(request), [operation](Exchange& one, const schema::Response& response) {
        answer_variable_change(one, operation, response);
    });
}

void answer_variables(Exchange& one, const schema::Response& response) {
    one.answer(json_list(response.variables().variables(), variable_metadata), &response);
}

void answer_variable(Exchange& one, const schema::Response& response) {
    one.answer(whole_variable(response.variable()), &response);
}

}  // namespace

Routes variable_routes() {
    return {
        {on_get, "/v1/vars", read_all<&schema::Query::mutable_list_variables, answer_variables>,
         any_token},
        {on_get, "/v1/var/{path+}", read_one<&schema::Query::mutable_variable, answer_variable>,
         "variable:read"},
        {on_write, "/v1/var/{path+}", change_variable_at, "variable:write", free_form,
         small_body()},
        {on_delete, "/v1/var/{path+}", change_variable_at, "variable:destroy", no_content},
    };
}

}  // namespace drover::agent
