#include "agent/client/consul_vault/vault_functions.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "agent/client/consul_vault/consul_query.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/consul_vault/vault_path.hpp"

namespace drover::agent::external {
namespace {

using consul_vault::SecretRequest;
using ShapeSecret = Json (*)(const Json& answer);

Json data_of_secret(const Json& answer) {
    return go_template::sorted(members_of(member(answer, "data")));
}

Json versioned_data_of_secret(const Json& answer) { return data_of_secret(member(answer, "data")); }

Json whole_secret(const Json& answer) {
    Json auth;
    if (const Json& received = member(answer, "auth"); received.object() != nullptr) {
        auth = Json::Object{
            {"ClientToken", text_in(received, "client_token")},
            {"Accessor", text_in(received, "accessor")},
            {"Policies", items_of(member(received, "policies"))},
            {"Metadata", go_template::string_map(members_of(member(received, "metadata")))},
            {"LeaseDuration", number_in(received, "lease_duration")},
            {"Renewable", truth_in(received, "renewable")}};
    }
    return Json::Object{{"RequestID", text_in(answer, "request_id")},
                        {"LeaseID", text_in(answer, "lease_id")},
                        {"LeaseDuration", number_in(answer, "lease_duration")},
                        {"Renewable", truth_in(answer, "renewable")},
                        {"Data", data_of_secret(answer)},
                        {"Warnings", member(answer, "warnings")},
                        {"Auth", std::move(auth)},
                        {"WrapInfo", Json{}}};
}

Json names_of_secrets(const Json& answer) {
    return sorted_texts(member(member(answer, "data"), "keys"));
}

// With format=pem_bundle, Vault puts the private key and the chain into the same field.
std::string first_certificate(const std::string& bundle) {
    constexpr std::string_view footer = "-----END CERTIFICATE-----";
    const std::size_t begin = bundle.find("-----BEGIN CERTIFICATE-----");
    const std::size_t end = bundle.find(footer, begin);
    return end == std::string::npos ? bundle : bundle.substr(begin, end + footer.size() - begin);
}

Json certificate_of_secret(const Json& answer) {
    const Json& data = member(answer, "data");
    const auto pem = [](const std::string& text) {
        return text.empty() || text.ends_with('\n') ? text : text + '\n';
    };
    Json::Array chain;
    for (const Json& one : items_of(member(data, "ca_chain"))) {
        if (one.text() != nullptr) chain.emplace_back(pem(*one.text()));
    }
    Json parts = Json::Object{{"Cert", pem(first_certificate(text_in(data, "certificate")))},
                              {"Key", pem(text_in(data, "private_key"))},
                              {"CA", pem(text_in(data, "issuing_ca"))},
                              {"CAChain", std::move(chain)}};
    parts.set("Data", Json{parts});
    return parts;
}

SecretRequest request_for_secret(SecretRequest::Kind kind, std::string text) {
    SecretRequest request{kind, {}};
    for (const auto& [name, value] : query_pairs(cut_off(text, '?')))
        request.query += (request.query.empty() ? "" : "&") + percent_encoded(name) + '=' +
                         percent_encoded(value);
    if (kind == SecretRequest::Kind::list) request.query = "list=true";
    request.path = consul_vault::clean_vault_path(std::move(text));
    return request;
}

// Arguments after the path are KEY=VALUE pairs and make the request a write.
SecretRequest request_of_arguments(const go_template::Arguments& arguments) {
    const bool is_write = arguments.size() > 1;
    SecretRequest request =
        request_for_secret(is_write ? SecretRequest::Kind::write : SecretRequest::Kind::read,
                           go_template::text_in(arguments[0]));
    if (is_write) request.data = Json::Object{};
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        const std::string pair = go_template::text_in(arguments[i]);
        if (pair.empty()) continue;
        const std::size_t equals = pair.find('=');
        if (equals == std::string::npos)
            go_template::refuse("argument " + std::to_string(i + 1) + " must be KEY=VALUE");
        request.data.set(trimmed(pair.substr(0, equals)),
                         std::string{trimmed(pair.substr(equals + 1))});
    }
    return request;
}

lookups::Fetched fetched_secret(const consul_vault::Secret& secret, ShapeSecret shape) {
    lookups::Fetched fetched{.index = 1, .again_after = secret.again_after};
    if (!secret.answer.is_null()) fetched.value = shape(secret.answer);
    return fetched;
}

lookups::Lookup lookup_of_secret(const VaultAccess& access, const SecretRequest& request,
                                 const char* purpose, ShapeSecret shape) {
    constexpr std::array verbs{"read", "write", "list"};
    const auto fetch = [=](std::uint64_t after, const std::stop_token&, lookups::OnFetched done) {
        // The request is never cancelled, so that a secret that Vault has generated is cached for
        // the next caller.
        access.post([=, done = std::move(done)] {
            access.host->fetch_secret({0, access.task, request, after == 0},
                                      [=](const Result<consul_vault::Secret>& secret) {
                                          if (!secret) return done(tl::unexpected{secret.error()});
                                          done(fetched_secret(*secret, shape));
                                      });
        });
    };
    return {schema::print_json(Json::Array{"vault", access.task.first, access.task.second, purpose,
                                           request.key()}),
            std::string{"vault."} + verbs.at(static_cast<std::size_t>(request.kind)) + '(' +
                request.path + ')',
            access.retry, fetch};
}

void add_vault_functions(const VaultAccess& access, go_template::Functions& all,
                         lookups::LookupResolver& resolver) {
    using go_template::Arguments;
    const auto ask = [access, &resolver](const SecretRequest& request, const char* purpose,
                                         ShapeSecret shape) {
        if (request.path.empty()) return Json{};
        const Json* const value = resolver.ask(lookup_of_secret(access, request, purpose, shape));
        return value == nullptr ? Json{} : *value;
    };
    all["secret"] = {1, go_template::Function::any, [ask](const Arguments& arguments) {
                         return ask(request_of_arguments(arguments), "secret", whole_secret);
                     }};
    all["secrets"] = {
        1, 1, [ask](const Arguments& arguments) {
            const std::string path = go_template::text_in(arguments[0]);
            return Json{items_of(ask(request_for_secret(SecretRequest::Kind::list, path), "secrets",
                                     names_of_secrets))};
        }};
    all["pkiCert"] = {1, go_template::Function::any, [ask](const Arguments& arguments) {
                          SecretRequest request = request_of_arguments(arguments);
                          request.kind = SecretRequest::Kind::write;
                          return ask(request, "pkiCert", certificate_of_secret);
                      }};
}

Result<lookups::Lookup> lookup_of_block(const VaultAccess& access, const schema::Secret& block) {
    std::string engine = "kv";
    for (const auto& pair : block.config()) {
        if (pair.key() != "engine") {
            return fail(Errc::invalid_argument, "config has " + drover::quoted(pair.key()) +
                                                    ", but provider vault knows only engine");
        }
        engine = pair.value().text();
    }
    if (engine != "kv" && engine != "kv_v2") {
        return fail(Errc::invalid_argument,
                    "config.engine " + drover::quoted(engine) + " must be kv or kv_v2");
    }
    return lookup_of_secret(access, request_for_secret(SecretRequest::Kind::read, block.path()),
                            engine.c_str(),
                            engine == "kv" ? data_of_secret : versioned_data_of_secret);
}

}  // namespace

void add_vault_sources(const VaultAccess& access, TemplateSources& sources) {
    sources.functions.emplace_back(
        [access](go_template::Functions& all, lookups::LookupResolver& resolver) {
            add_vault_functions(access, all, resolver);
        });
    sources.secret_providers["vault"] = [access](const schema::Secret& block) {
        return lookup_of_block(access, block);
    };
}

}  // namespace drover::agent::external
