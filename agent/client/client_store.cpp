#include "agent/client/client_store.hpp"

#include <string_view>

#include "agent/log/log.hpp"

namespace drover::agent {

// A store that has failed refuses every batch until it is opened again. The engine has one write in
// flight at a time, so its thread does not use the store meanwhile.
Result<void> ClientStore::open() {
    const std::lock_guard lock{mutex_};
    store_.reset();
    auto store = io::RocksStore::open(path_);
    if (!store) return tl::unexpected{store.error()};
    store_ = std::move(*store);
    has_failed_ = false;
    return {};
}

void ClientStore::write(const client::WriteState& effect) {
    io::KvBatch batch;
    for (const auto& [key, value] : effect.changes) {
        if (value) {
            batch.put(key, *value);
        } else {
            batch.erase(key);
        }
    }
    if (!has_failed_) return submit(std::move(batch), effect.write);
    work_.deliver([this, batch = std::move(batch), write = effect.write] {
        if (auto opened = open(); !opened)
            return engine_.deliver(client::StateWriteFailed{write, opened.error().message});
        submit(batch, write);
    });
}

void ClientStore::submit(io::KvBatch batch, client::StateWriteId write) {
    auto submitted =
        store_->submit(std::move(batch), io::Durability::synced, [this, write](Result<void> done) {
            if (done) {
                engine_.deliver(client::StateWritten{write});
            } else {
                has_failed_ = true;
                engine_.deliver(client::StateWriteFailed{write, done.error().message});
            }
        });
    if (!submitted) engine_.deliver(client::StateWriteFailed{write, submitted.error().message});
}

Result<bool> ClientStore::has_records() const {
    bool found = false;
    const auto read = store_->for_each("", "", [&](std::string_view, std::string_view) {
        found = true;
        return false;
    });
    if (!read) return tl::unexpected{read.error()};
    return found;
}

Result<void> ClientStore::read_into(Records& records) const {
    return store_->for_each("", "", [&](std::string_view key, std::string_view value) {
        records.emplace_back(key, value);
        return true;
    });
}

ClientStore::Records ClientStore::records() const {
    Records all;
    const std::lock_guard lock{mutex_};
    if (!store_) return all;
    if (const auto read = read_into(all); !read)
        log(LogLevel::warn, "client", read.error().message);
    return all;
}

}  // namespace drover::agent
