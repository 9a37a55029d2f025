// Explicit instantiations of the largest templates of nlohmann's JSON library and of fmt, which
// instances.cpp compiles. Only precompiled headers include this file.
#pragma once

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <cstdint>
#include <ctime>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#ifndef LOCKSTEP_INSTANCE
#define LOCKSTEP_INSTANCE extern template
#endif

// The signatures are those of version 3.11.
#if NLOHMANN_JSON_VERSION_MAJOR == 3 && NLOHMANN_JSON_VERSION_MINOR == 11

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types
#define LOCKSTEP_JSON(...) LOCKSTEP_INSTANCE __VA_ARGS__

#define LOCKSTEP_JSON_PARSER(Json, Iterator)                                                    \
  LOCKSTEP_JSON(void nlohmann::detail::parser<                                                  \
                Json, nlohmann::detail::iterator_input_adapter<Iterator>>::parse(bool, Json&)); \
  LOCKSTEP_JSON(nlohmann::detail::lexer_base<Json>::token_type nlohmann::detail::lexer<         \
                Json, nlohmann::detail::iterator_input_adapter<Iterator>>::scan())

#define LOCKSTEP_JSON_PARSE(Json, Input) \
  LOCKSTEP_JSON(Json Json::parse(Input, Json::parser_callback_t, bool, bool))

#define LOCKSTEP_JSON_ERROR(Json, Error)                                          \
  LOCKSTEP_JSON(Json::Error Json::Error::create(int, const std::string&, Json*)); \
  LOCKSTEP_JSON(Json::Error Json::Error::create(int, const std::string&, const Json*))

#define LOCKSTEP_JSON_INSTANCES(Json)                                                      \
  LOCKSTEP_JSON_PARSER(Json, const char*);                                                 \
  LOCKSTEP_JSON_PARSER(Json, std::string::const_iterator);                                 \
  LOCKSTEP_JSON_PARSE(Json, const std::string&);                                           \
  LOCKSTEP_JSON_PARSE(Json, std::string&&);                                                \
  LOCKSTEP_JSON_PARSE(Json, std::string_view&);                                            \
  LOCKSTEP_JSON_ERROR(Json, type_error);                                                   \
  LOCKSTEP_JSON_ERROR(Json, invalid_iterator);                                             \
  LOCKSTEP_JSON_ERROR(Json, out_of_range);                                                 \
  LOCKSTEP_JSON(Json::basic_json(const Json&));                                            \
  LOCKSTEP_JSON(Json::basic_json(Json::initializer_list_t, bool, Json::value_t));          \
  LOCKSTEP_JSON(Json::json_value::json_value(Json::value_t));                              \
  LOCKSTEP_JSON(Json::json_value::json_value(const std::string&));                         \
  LOCKSTEP_JSON(Json::json_value::json_value(std::string&&));                              \
  LOCKSTEP_JSON(void Json::json_value::destroy(Json::value_t));                            \
  LOCKSTEP_JSON(std::string Json::dump(int, char, bool, Json::error_handler_t) const);     \
  LOCKSTEP_JSON(Json& Json::operator[](std::string));                                      \
  LOCKSTEP_JSON(Json& Json::operator[](std::size_t));                                      \
  LOCKSTEP_JSON(const Json& Json::operator[](const std::string&) const);                   \
  LOCKSTEP_JSON(const Json& Json::operator[](std::size_t) const);                          \
  LOCKSTEP_JSON(const Json& Json::at(const std::string&) const);                           \
  LOCKSTEP_JSON(const Json& Json::at(std::size_t) const);                                  \
  LOCKSTEP_JSON(void Json::push_back(Json&&));                                             \
  LOCKSTEP_JSON(void Json::push_back(const Json&));                                        \
  LOCKSTEP_JSON(void Json::push_back(Json::initializer_list_t));                           \
  LOCKSTEP_JSON(void Json::update(const Json&, bool));                                     \
  LOCKSTEP_JSON(bool Json::operator==(const Json&) const noexcept);                        \
  LOCKSTEP_JSON(const Json& Json::const_iterator::operator*() const);                      \
  LOCKSTEP_JSON(const Json* Json::const_iterator::operator->() const);                     \
  LOCKSTEP_JSON(void nlohmann::detail::get_arithmetic_value(const Json&, std::uint64_t&)); \
  LOCKSTEP_JSON(void nlohmann::detail::get_arithmetic_value(const Json&, std::int64_t&));  \
  LOCKSTEP_JSON(void nlohmann::detail::get_arithmetic_value(const Json&, double&))
// NOLINTEND(bugprone-macro-parentheses)

LOCKSTEP_JSON_INSTANCES(nlohmann::json);
LOCKSTEP_JSON_INSTANCES(nlohmann::ordered_json);
LOCKSTEP_JSON_PARSE(nlohmann::ordered_json, std::ifstream&);

#endif

// The signatures are those of version 9.1.
#if FMT_VERSION / 100 == 901

// NOLINTBEGIN(bugprone-macro-parentheses): the argument is a type
#define LOCKSTEP_FMT_FORMATTER(Type)                                                              \
  LOCKSTEP_INSTANCE fmt::appender fmt::formatter<Type>::format(const Type&, fmt::format_context&) \
      const
// NOLINTEND(bugprone-macro-parentheses)

LOCKSTEP_FMT_FORMATTER(std::string);
LOCKSTEP_FMT_FORMATTER(std::string_view);
LOCKSTEP_FMT_FORMATTER(std::tm);
LOCKSTEP_INSTANCE void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view,
                                                     fmt::format_args, fmt::detail::locale_ref);

#endif
