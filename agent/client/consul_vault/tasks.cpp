// See consul_vault.hpp. This file provides tasks with tokens and template data from Consul and
// Vault.
#include <algorithm>
#include <utility>

#include "agent/client/consul_vault/consul_functions.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/consul_vault/engine_host.hpp"
#include "agent/client/consul_vault/token_file.hpp"
#include "agent/client/consul_vault/vault_functions.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {
namespace {

using consul_vault::name_of_task;
using consul_vault::Product;
using consul_vault::Token;

// `has` returns true for variables that the task already sets. An address that the task sets is not
// overridden.
ConsulVault::Variables token_variables(const external::EngineHost& host, const client::TaskKey& key,
                                       const schema::Task& task,
                                       const std::function<bool(const char*)>& has) {
    ConsulVault::Variables variables;
    const auto add_address = [&](const char* name, const Token& token) {
        const external::Endpoint* const endpoint = host.endpoint_of(token.issuer());
        if (endpoint != nullptr && !has(name)) variables[name] = endpoint->address;
    };
    const auto vault = host.token_of(name_of_task(key), Product::vault);
    if (vault && task.vault().env()) {
        variables["VAULT_TOKEN"] = vault->secret;
        if (!vault->space.empty()) variables["VAULT_NAMESPACE"] = vault->space;
        add_address("VAULT_ADDR", *vault);
    }
    const auto consul = host.token_of(name_of_task(key), Product::consul);
    if (consul && !consul->secret.empty()) {
        variables["CONSUL_TOKEN"] = variables["CONSUL_HTTP_TOKEN"] = consul->secret;
        add_address("CONSUL_HTTP_ADDR", *consul);
    }
    return variables;
}

Result<void> open_mesh_socket(external::EngineHost& host, const client::TaskKey& key,
                              const schema::Task& task) {
    const auto token = host.mesh_token_of(name_of_task(key));
    if (!token) return {};
    return host.sockets().open(key, host.mesh_access(name_of_task(key), token->cluster)
                                        .socket(task.kind().starts_with("connect-native:")));
}

Result<ConsulVault::Variables> join_mesh(external::EngineHost& host,
                                         const client::StartTask& start) {
    const auto token = host.mesh_token_of(name_of_task(start.key));
    const auto use =
        token ? consul_vault::token_needs_of(start, host.settings()).mesh : std::nullopt;
    if (!token || !use) return {};
    auto variables = open_mesh_socket(host, start.key, *start.task).and_then([&] {
        return host.mesh_access(name_of_task(start.key), token->cluster)
            .hand_over(*use, token->secret);
    });
    for (const schema::StringPair& own : start.task->env()) {
        if (variables) variables->erase(own.key());
    }
    return variables;
}

void refuse_functions(std::vector<const char*> names, std::string why, TemplateSources& sources) {
    sources.functions.emplace_back([names = std::move(names), why = std::move(why)](
                                       go_template::Functions& all, lookups::LookupResolver&) {
        for (const char* const name : names) all[name].refusal = why;
    });
}

}  // namespace

bool ConsulVault::needs_tokens(const client::StartTask& start) const {
    return !consul_vault::token_needs_of(start, host_->settings()).is_empty();
}

void ConsulVault::log_in(const client::StartTask& start,
                         std::function<void(std::string)> on_progress,
                         const std::stop_token& given_up, OnLoggedIn then) {
    consul_vault::LogIn request{0, name_of_task(start.key),
                                consul_vault::token_needs_of(start, host_->settings())};
    host_->strand().post([&host = *host_, request = std::move(request), given_up,
                          on_progress = std::move(on_progress), then = std::move(then)] {
        host.log_in(request, given_up, on_progress, then);
    });
}

Result<ConsulVault::Variables> ConsulVault::give_tokens(const client::StartTask& start,
                                                        bool is_root) {
    const schema::Task& task = *start.task;
    const consul_vault::TaskName name = name_of_task(start.key);
    for (const Product product : {Product::consul, Product::vault}) {
        const auto token = host_->token_of(name, product);
        if (!token || token->secret.empty()) continue;
        if (product == Product::vault && task.vault().disable_file()) continue;
        const auto written = external::write_token_file(host_->alloc_dir(), name, *token, is_root);
        if (!written) return tl::unexpected{written.error()};
    }
    auto variables = join_mesh(*host_, start);
    if (!variables) return variables;
    variables->merge(token_variables(*host_, start.key, task, [&](const char* variable) {
        return std::ranges::any_of(start.environment,
                                   [&](const auto& one) { return one.first == variable; });
    }));
    return variables;
}

ConsulVault::Variables ConsulVault::runs(const client::TaskKey& key, const schema::Task& task,
                                         bool is_root) {
    if (!host_->has_clusters()) return {};
    if (const auto opened = open_mesh_socket(*host_, key, task); !opened)
        log(LogLevel::warn, "client.connect", key.task + ": " + opened.error().message);
    host_->post(consul_vault::ProcessStarted{key, consul_vault::vault_block_of(task), is_root});
    return token_variables(*host_, key, task, [&](const char* variable) {
        return std::ranges::count(task.env(), variable, &schema::StringPair::key) != 0;
    });
}

void ConsulVault::follow(const client::TaskKey& key) {
    host_->post(consul_vault::ProcessFollowed{key});
}

void ConsulVault::ended(const client::TaskKey& key) {
    host_->sockets().close(key);
    host_->post(consul_vault::ProcessEnded{key});
}

void ConsulVault::add_sources(const client::TaskKey& key, const schema::Task& task,
                              TemplateSources& sources) const {
    const ExternalClusters& clusters = host_->clusters();
    const consul_vault::TaskName name = name_of_task(key);
    if (task.has_vault()) {
        external::add_vault_sources(
            {host_->strand().poster(), host_.get(), name, templates_.vault_retry}, sources);
    } else if (!clusters.vault.empty()) {
        refuse_functions({"secret", "secrets", "pkiCert"},
                         "needs a Vault token: give the task a vault block", sources);
    }
    // log_in() has stored a token, possibly an empty one, for every task that reads from Consul.
    const auto token = host_->token_of(name, Product::consul);
    const auto cluster = clusters.consul.find(token ? token->cluster : "");
    if (cluster == clusters.consul.end()) return;  // an optional login may have been refused
    const external::ConsulAccess access{host_->strand().poster(),
                                        &host_->loop(),
                                        &cluster->second,
                                        token->secret.empty() && templates_.uses_agent_consul_token
                                            ? cluster->second.token
                                            : token->secret,
                                        token->space,
                                        templates_.block_query_wait,
                                        templates_.consul_retry,
                                        clusters.max_stale};
    sources.functions.emplace_back(
        [access](go_template::Functions& all, lookups::LookupResolver& resolver) {
            external::add_consul_functions(access, all, resolver);
        });
}

}  // namespace drover::agent
