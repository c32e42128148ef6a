#include "engine/client/client.hpp"

#include "engine/client/core/core.hpp"
#include "engine/client/records/quarantine.hpp"
#include "engine/schema/node.pb.h"

namespace drover::client {
namespace {

std::vector<AllocationSummary> summaries(const RunnerTable& runners, bool is_brief) {
    std::vector<AllocationSummary> all;
    for (const auto& [id, runner] : runners.all()) all.push_back(runner.summary(is_brief));
    return all;
}

}  // namespace

Result<Client> Client::restore(Config config,
                               std::vector<std::pair<std::string, std::string>> durable,
                               Instant now, Prng prng) {
    if (!config.node || !Uuid::from_raw(config.node->id())) {
        return fail(Errc::invalid_argument,
                    "the agent's configuration lacks a node with an id of 16 bytes");
    }
    const auto stored = quarantine::read(durable, config);
    if (!stored) return tl::unexpected<Error>{stored.error()};
    auto core = std::make_unique<Core>(std::make_shared<const Config>(std::move(config)), durable,
                                       *stored, now, prng);
    return Client{std::move(core)};
}

Client::Client(std::unique_ptr<Core> core) : core_{std::move(core)} {}
Client::Client(const Client& other) : core_{std::make_unique<Core>(*other.core_)} {}
Client::Client(Client&&) noexcept = default;
Client& Client::operator=(const Client& other) {
    if (this != &other) core_ = std::make_unique<Core>(*other.core_);
    return *this;
}
Client& Client::operator=(Client&&) noexcept = default;
Client::~Client() = default;

void Client::step(Instant now, WallTime wall, const std::vector<Input>& inputs,
                  std::vector<Effect>& effects) {
    core_->step(now, wall, inputs, effects);
}

std::optional<Instant> Client::next_deadline() const { return core_->next_deadline(); }
std::vector<AllocationSummary> Client::allocations() const {
    return summaries(core_->runners(), false);
}
std::vector<AllocationSummary> Client::brief_allocations() const {
    return summaries(core_->runners(), true);
}
std::optional<AllocationProgress> Client::progress(const Uuid& allocation) const {
    const AllocationRunner* const runner = core_->runners().find(allocation);
    return runner == nullptr ? std::nullopt : std::optional{runner->progress()};
}
bool Client::has_task_ended(const Uuid& allocation, const std::string& task) const {
    const AllocationRunner* const runner = core_->runners().find(allocation);
    return runner == nullptr || runner->tasks().has_ended(task);
}
std::optional<std::vector<CheckSummary>> Client::checks(const Uuid& allocation) const {
    const AllocationRunner* const runner = core_->runners().find(allocation);
    if (runner == nullptr) return std::nullopt;
    const AllocationServices* const services = runner->services();
    return services != nullptr ? services->set().checks() : std::vector<CheckSummary>{};
}
bool Client::registered() const { return core_->registered(); }
Conditions Client::conditions() const { return core_->conditions(); }
bool Client::refuses_starts() const { return core_->refuses_starts(); }

}  // namespace drover::client
