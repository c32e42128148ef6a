// See consul_vault.hpp. This file provides tasks with tokens and template data from Consul and
// Vault.
#include <algorithm>
#include <deque>
#include <utility>

#include "agent/client/artifacts/artifacts.hpp"
#include "agent/client/consul_vault/consul_functions.hpp"
#include "agent/client/consul_vault/parts.hpp"
#include "agent/client/consul_vault/vault_functions.hpp"
#include "agent/client/task_dir/safe_path.hpp"
#include "agent/client/templates/template_watch.hpp"
#include "engine/base/quoted.hpp"
#include "engine/client/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/services.hpp"

namespace drover::agent {
namespace {

using external::Product;
using external::Token;

constexpr Duration login_pause_max = std::chrono::seconds{15};

struct TokenFiles {
    drivers::AllocDir directory;
    std::string task;
    bool is_root;

    // The file is world-readable, because a container may run as any user. The permissions of the
    // parent directories keep other users out.
    [[nodiscard]] Result<void> put(const Token& token) const {
        const char* const path =
            token.product == Product::vault ? "secrets/vault_token" : "secrets/consul_token";
        const auto place = resolve_safe_path(directory, task, path, is_root);
        if (!place) return tl::unexpected{place.error()};
        return write_safe_path(*place, token.secret, {.mode = 0644});
    }
};

schema::Vault vault_block_of(const schema::Task& task) {
    schema::Vault block = task.vault();
    if (block.cluster().empty()) block.set_cluster("default");
    return block;
}

// This heuristic prefers false positives, because an unnecessary login costs little.
bool may_read_consul(const schema::Template& block) {
    const std::string& text = block.embedded_tmpl();
    return text.empty() ||
           std::ranges::any_of(
               std::initializer_list<const char*>{"key", "ls ", "safeLs", "tree", "safeTree",
                                                  "service", "node", "datacenters"},
               [&](const char* word) { return text.find(word) != std::string::npos; });
}

std::string missing_cluster(const std::string& product, const std::string& name) {
    return "this node has no " + product + " cluster " + drover::quoted(name) +
           ": give its agent a " + product + " block" +
           (product == "vault" ? " with enabled = true" : "") +
           ", or constrain the job to nodes with ${attr." +
           schema::cluster_attribute(product, name) + "}";
}

struct Login {
    std::string product;
    std::function<void(external::Logins::OnToken)> obtain;
};

// Performs the logins of one task start in sequence, on the HTTP loop's thread. Each login is
// retried until it succeeds, is rejected, or the start is cancelled.
struct LoginRun : std::enable_shared_from_this<LoginRun> {
    external::HttpLoop* loop{};
    std::deque<Login> open;
    std::function<void(std::string)> on_progress;
    ConsulVault::OnLoggedIn then;  // empty after it has been called
    // This callback keeps the object alive until end(), because a superseded login never calls
    // back.
    std::optional<std::stop_callback<std::function<void()>>> on_given_up;

    void begin(const std::stop_token& given_up) {
        on_given_up.emplace(given_up, [self = shared_from_this(), post = loop->poster()] {
            post([self] { self->end(SetupFailure{"the login was given up", true}); });
        });
        attempt(0);
    }

    void end(const std::optional<SetupFailure>& failure) {
        on_given_up.reset();
        if (then) std::exchange(then, nullptr)(failure);
    }

    void attempt(unsigned failures) {
        if (!then || open.empty()) return end(std::nullopt);
        // The function is copied, because its callback may run synchronously and remove it from
        // `open`.
        const auto obtain = open.front().obtain;
        obtain([self = shared_from_this(), failures](const Result<Token>& token) {
            if (!self->then) return;
            if (!token) return self->on_failure(token.error(), failures + 1);
            self->open.pop_front();
            self->attempt(0);
        });
    }

    void on_failure(const Error& error, unsigned failures) {
        const std::string& product = open.front().product;
        if (error.code == Errc::permission_denied)
            return end(SetupFailure{product + ": " + error.message, false});
        if (failures == 1) on_progress("Waiting for a " + product + " token: " + error.message);
        loop->after(external::pause_after(failures, login_pause_max),
                    [self = shared_from_this(), failures] { self->attempt(failures); });
    }
};

bool declares_identity(const schema::Task& task, const external::ConsulCluster& cluster) {
    return std::ranges::count(task.identities(), "consul_" + cluster.name,
                              &schema::WorkloadIdentity::name) != 0;
}

struct ConsulUse {
    const external::ConsulCluster* cluster;
    std::string space;
};

std::optional<ConsulUse> consul_use_of(const client::StartTask& start,
                                       const ExternalClusters& clusters) {
    if (clusters.consul.empty()) return std::nullopt;
    const schema::Task& task = *start.task;
    const auto group =
        start.job->group(start.allocation->task_group()).value_or(schema::TaskGroup{});
    const auto found = clusters.consul.find(schema::consul_cluster_of({}, group, &task));
    if (found == clusters.consul.end()) return std::nullopt;
    if (!task.has_consul() && !group.has_consul() && !declares_identity(task, found->second) &&
        std::ranges::none_of(task.templates(), may_read_consul))
        return std::nullopt;
    std::string space = task.consul().namespace_();
    if (space.empty()) space = group.consul().namespace_();
    if (space.empty()) space = start.job->head().consul_namespace();
    if (space.empty()) space = found->second.space;
    if (space == "default") space.clear();
    return ConsulUse{&found->second, std::move(space)};
}

// `has` returns true for variables that the task already sets. An address that the task sets is not
// overridden.
ConsulVault::Variables token_variables(const external::TaskTokens& tokens,
                                       const external::Logins& logins, const client::TaskKey& key,
                                       const schema::Task& task,
                                       const std::function<bool(const char*)>& has) {
    ConsulVault::Variables variables;
    const auto add_address = [&](const char* name, const Token& token) {
        const external::Endpoint* const endpoint = logins.endpoint_of(token);
        if (endpoint != nullptr && !has(name)) variables[name] = endpoint->address;
    };
    const auto vault = tokens.token_of(external::name_of_task(key), Product::vault);
    if (vault && task.vault().env()) {
        variables["VAULT_TOKEN"] = vault->secret;
        if (!vault->space.empty()) variables["VAULT_NAMESPACE"] = vault->space;
        add_address("VAULT_ADDR", *vault);
    }
    const auto consul = tokens.token_of(external::name_of_task(key), Product::consul);
    if (consul && !consul->secret.empty()) {
        variables["CONSUL_TOKEN"] = variables["CONSUL_HTTP_TOKEN"] = consul->secret;
        add_address("CONSUL_HTTP_ADDR", *consul);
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
    return start.task->has_vault() || consul_use_of(start, parts_->clusters).has_value();
}

void ConsulVault::log_in(const client::StartTask& start,
                         std::function<void(std::string)> on_progress,
                         const std::stop_token& given_up, OnLoggedIn then) {
    const schema::Task& task = *start.task;
    Parts& parts = *parts_;
    const external::TaskName name = external::name_of_task(start.key);
    const auto run = std::make_shared<LoginRun>();
    if (const auto use = consul_use_of(start, parts.clusters)) {
        const bool is_declared = declares_identity(task, *use->cluster);
        run->open.push_back({"Consul", [=, &parts](const external::Logins::OnToken& answer) {
                                 parts.tokens.obtain_for_consul(name, *use->cluster, use->space,
                                                                is_declared, answer);
                             }});
    }
    if (task.has_vault()) {
        schema::Vault block = vault_block_of(task);
        if (!parts.clusters.vault.contains(block.cluster()))
            return then(SetupFailure{missing_cluster("vault", block.cluster()), false});
        if (block.namespace_().empty()) block.set_namespace_(start.job->head().vault_namespace());
        run->open.push_back({"Vault", [=, &parts](const external::Logins::OnToken& answer) {
                                 parts.tokens.obtain_for_vault(name, block, answer);
                             }});
    }
    run->loop = &parts.loop;
    run->on_progress = std::move(on_progress);
    run->then = std::move(then);
    parts.loop.post([run, given_up] { run->begin(given_up); });
}

Result<ConsulVault::Variables> ConsulVault::give_tokens(const client::StartTask& start,
                                                        bool is_root) {
    const schema::Task& task = *start.task;
    const Parts& parts = *parts_;
    const external::TaskName name = external::name_of_task(start.key);
    const TokenFiles place{{parts.alloc_dir, name.first}, name.second, is_root};
    for (const Product product : {Product::consul, Product::vault}) {
        const auto token = parts.tokens.token_of(name, product);
        if (!token || token->secret.empty()) continue;
        if (product == Product::vault && task.vault().disable_file()) continue;
        if (const auto put = place.put(*token); !put) return tl::unexpected{put.error()};
    }
    return token_variables(parts.tokens, parts.logins, start.key, task, [&](const char* variable) {
        return std::ranges::any_of(start.environment,
                                   [&](const auto& one) { return one.first == variable; });
    });
}

ConsulVault::Variables ConsulVault::runs(const client::TaskKey& key, const schema::Task& task,
                                         bool is_root) {
    if (!parts_->has_clusters()) return {};
    Parts& parts = *parts_;
    const schema::Vault block = vault_block_of(task);
    const TokenFiles place{{parts.alloc_dir, key.allocation.text()}, key.task, is_root};
    const auto hand_over = [=, &parts](const Token& token) -> Result<void> {
        if (auto put = block.disable_file() ? Result<void>{} : place.put(token); !put) return put;
        client::TaskFilesChanged change{.key = key,
                                        .restart = block.change_mode() == "restart",
                                        .reason = "Vault: new Vault token acquired"};
        if (block.change_mode() == "signal") change.signals.push_back(block.change_signal());
        if (change.restart || !change.signals.empty()) parts.hooks.act(std::move(change));
        return {};
    };
    parts.loop.post([=, &parts] { parts.tokens.runs(key, block, hand_over); });
    return token_variables(parts.tokens, parts.logins, key, task, [&](const char* variable) {
        return std::ranges::count(task.env(), variable, &schema::StringPair::key) != 0;
    });
}

void ConsulVault::follow(const client::TaskKey& key) {
    parts_->loop.post([&parts = *parts_, key] { parts.tokens.follow(key); });
}

void ConsulVault::ended(const client::TaskKey& key) {
    parts_->loop.post([&parts = *parts_, key] { parts.tokens.ended(key); });
}

void ConsulVault::add_sources(const client::TaskKey& key, const schema::Task& task,
                              TemplateSources& sources) const {
    Parts& parts = *parts_;
    const external::TaskName name = external::name_of_task(key);
    if (task.has_vault()) {
        external::add_vault_sources(
            {parts.loop.poster(), &parts.secrets, name, parts.templates.vault_retry}, sources);
    } else if (!parts.clusters.vault.empty()) {
        refuse_functions({"secret", "secrets", "pkiCert"},
                         "needs a Vault token: give the task a vault block", sources);
    }
    // log_in() has stored a token, possibly an empty one, for every task that reads from Consul.
    const auto token = parts.tokens.token_of(name, Product::consul);
    const auto cluster = parts.clusters.consul.find(token ? token->cluster : "");
    if (cluster == parts.clusters.consul.end()) return;
    const external::ConsulAccess access{
        parts.loop.poster(),
        &parts.loop,
        &cluster->second,
        token->secret.empty() ? cluster->second.token : token->secret,
        token->space,
        parts.templates.block_query_wait,
        parts.templates.consul_retry,
        parts.clusters.max_stale};
    sources.functions.emplace_back(
        [access](go_template::Functions& all, lookups::LookupResolver& resolver) {
            external::add_consul_functions(access, all, resolver);
        });
}

}  // namespace drover::agent
