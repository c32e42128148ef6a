// The verbs that change the keyring, and those that make Vault and Consul fail.
#include "sim/script/faults/invocation.hpp"
#include "sim/script/workloads/variables.hpp"

namespace drover::sim {
namespace {

template <Product product>
Outage read_outage(const StepInput& in) {
    const Outage outage = read_word<outage_words>(in);
    if (product == Product::consul && outage == Outage::sealed)
        in.refuse("only Vault can be sealed");
    if (outage == Outage::data_loss && in.step.lasting)
        in.section.refuse("for", "a data loss has no duration");
    return outage;
}

constexpr StepKey<read_flag> full_key{"full"};
template <Product product>
constexpr StepKey<read_outage<product>> outage_key{"outage"};

void rotate_root_key(Invocation& call) {
    call.note_effect(call.server().runs(), "the server was down");
    call.world.part<VariableWriters>().rotate_key(call.world, call.machine, call.step[full_key]);
}

void add_key_file(Invocation& call) {
    call.note_effect(call.server().keys().add_key_file(), "the server already had a key file");
    call.faults().crash_for(call.world, call.machine, Persist::all, call.downtime());
}

// An outage of a product that no job uses would do nothing.
void check_vault_is_used(const StepInput& in) {
    if (std::ranges::any_of(in.scenario.jobs,
                            [](const JobLoad& job) { return job.vault.has_value(); }))
        return;
    throw ReadingError{in.step.position, "no job uses Vault; give a job under load the key vault"};
}

void check_consul_is_used(const StepInput& in) {
    const auto uses_it = [](const JobLoad& job) {
        return job.service && job.service->is_in_consul;
    };
    if (std::ranges::any_of(in.scenario.jobs, uses_it)) return;
    throw ReadingError{in.step.position,
                       "no job uses Consul; give a job under load service: {provider: consul}"};
}

template <Product product>
void fail_product(Invocation& call) {
    call.world.external.fail(call.world, product, call.step[outage_key<product>], call.lasting());
}

constexpr Verb secret_rows[]{
    {.form = {"rotate-key", Actors::servers, {full_key, "gap"}},
     .summary = "An operator asks this server to rotate the root key. The scenario needs a "
                "`variable-writer`",
     .action = rotate_root_key,
     .draws = {{3, "variable-writer", "rotate-key, target: <@server>, full: <true|false>", 15}}},
    {.form = {"add-key-file", Actors::servers, {"restart", "gap"}},
     .summary = "The server stops, and restarts with `keyring.key_file` after 1s",
     .action = add_key_file,
     .draws = {{3, "variable-writer", "add-key-file, target: <servers|<@server>>", 16}}},
    {.form = {"fail-vault", Actors::nobody, {outage_key<Product::vault>, "for"}},
     .summary = "Vault fails. This replaces its current outage. A job must have the key `vault`",
     .impact = Impact::slowdown,
     .check = check_vault_is_used,
     .action = fail_product<Product::vault>,
     .draws = {{12, "vault",
                "fail-vault, outage: <data-loss|<down|no-leader|flaky|sealed>, for: <@time>>",
                67}}},
    {.form = {"fail-consul", Actors::nobody, {outage_key<Product::consul>, "for"}},
     .summary = "Consul fails on all nodes. Without a leader, only its logins and logouts fail. A "
                "job must have a service in Consul",
     .impact = Impact::slowdown,
     .check = check_consul_is_used,
     .action = fail_product<Product::consul>,
     .draws = {{12, "consul",
                "fail-consul, outage: <data-loss|<down|no-leader|flaky>, for: <@time>>", 68}}},
};

}  // namespace

std::span<const Verb> secret_verbs() { return secret_rows; }

}  // namespace drover::sim
