cmake_minimum_required(VERSION 3.16)
project(usher_examples C CXX)

find_package(usher 0.4 REQUIRED)

add_executable(tool tool.c)
target_link_libraries(tool usher::static)

add_executable(studio studio.c)
target_link_libraries(studio usher::static)

add_library(plugin MODULE plugin.cpp)
target_compile_features(plugin PRIVATE cxx_std_17)
target_link_libraries(plugin usher::shared)
