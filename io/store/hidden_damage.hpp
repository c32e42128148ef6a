// Finds the damage that RocksDB would pass over. It must run before a store is opened for writing,
// because recovery and compaction then make the loss permanent. It changes no file.
#pragma once

#include <rocksdb/options.h>
#include <filesystem>
#include <string>

namespace drover::io {

// Returns a corruption that names the file, or OK.
[[nodiscard]] rocksdb::Status find_hidden_damage(const std::filesystem::path& directory,
                                                 rocksdb::Options options);

// Returns " in FILE" for each table with a bad checksum. RocksDB itself blames the manifest if a
// table's properties are damaged.
[[nodiscard]] std::string damaged_tables(const std::filesystem::path& directory,
                                         const rocksdb::Options& options);

}  // namespace drover::io
